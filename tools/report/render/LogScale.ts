/** Maps values to positions on a logarithmic scale. */
export class LogScale {
  readonly #low: number;
  readonly #perDecade: number;
  readonly #start: number;
  readonly least: number;
  readonly most: number;

  /** From `least`, at position `start`, to `most`, at position `end`. */
  constructor(least: number, most: number, start: number, end: number) {
    this.least = least;
    this.most = most;
    this.#low = Math.log10(least);
    this.#perDecade = (end - start) / (Math.log10(most) - this.#low);
    this.#start = start;
  }

  at(value: number): number {
    return this.#start + (Math.log10(value) - this.#low) * this.#perDecade;
  }

  /** Four or more powers of ten; or else 1, 2 and 5 times each; or, in a narrow range, every multiple. */
  ticks(): readonly number[] {
    const powers: number[] = [];
    for (let power = Math.floor(this.#low); 10 ** power <= this.most; power += 1) powers.push(10 ** power);
    const within = (value: number): boolean => value >= this.least && value <= this.most;
    const times = (...factors: number[]): number[] =>
      powers.flatMap((power) => factors.map((factor) => factor * power)).filter(within);
    if (times(1).length >= 4) return times(1);
    return times(1, 2, 5).length >= 2 ? times(1, 2, 5) : times(1, 2, 3, 4, 5, 6, 7, 8, 9);
  }
}
