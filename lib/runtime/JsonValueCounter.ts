const quote = 0x22;

const backslash = 0x5c;

const comma = 0x2c;

const openBracket = 0x5b;

const openBrace = 0x7b;

/**
 * Counts the values of JSON as its bytes arrive: commas and opening brackets outside strings. One of them precedes
 * each value but the first.
 */
export class JsonValueCounter {
  #count = 0;
  #inString = false;
  #escaped = false;

  get count(): number {
    return this.#count;
  }

  add(bytes: Uint8Array): void {
    let inString = this.#inString;
    let escaped = this.#escaped;
    let count = 0;
    for (let index = 0; index < bytes.length; index += 1) {
      const byte = bytes[index];
      if (escaped) escaped = false;
      else if (inString) {
        if (byte === backslash) escaped = true;
        else if (byte === quote) inString = false;
      } else if (byte === quote) inString = true;
      else if (byte === comma || byte === openBrace || byte === openBracket) count += 1;
    }
    this.#inString = inString;
    this.#escaped = escaped;
    this.#count += count;
  }
}
