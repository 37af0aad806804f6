/**
 * Preloaded with `node --import` to start the process clock at `COMPATIBILITY_NOW`. Commands such as `budget` report on
 * the current month, so they reproduce their recorded output only if the clock is set to the date of the recording.
 */
const RealDate = Date;
const offsetMs = RealDate.parse(process.env.COMPATIBILITY_NOW) - RealDate.now();
const now = () => RealDate.now() + offsetMs;

globalThis.Date = new Proxy(RealDate, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length > 0 ? args : [now()], newTarget),
  get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
});
