/**
 * Preload this module to shift a program's wall clock by CLOCK_OFFSET milliseconds. It does not affect the monotonic
 * clock, timers, or the time that OpenSSL uses to verify certificates.
 */
const offset = Number(process.env["CLOCK_OFFSET"] ?? 0);

const RealDate = Date;

globalThis.Date = new Proxy(RealDate, {
  construct: (target, args: readonly unknown[], newTarget) =>
    Reflect.construct(target, args.length === 0 ? [RealDate.now() + offset] : args, newTarget) as Date,
  get: (target, key) =>
    key === "now" ? () => RealDate.now() + offset : (Reflect.get(target, key) as unknown),
});
