import { readFileSync, writeFileSync } from 'node:fs';

/** Gives a session the CPU share of about five others. */
const NICE = -7;

/**
 * Asks Linux for a larger CPU share for this session. A busy machine divides its CPU equally among sessions, so all of a
 * lab's nodes together would get no more than one compiler, and would miss their election timers.
 */
export function raiseCpuShare(): void {
  try {
    const [, , , session] = readFileSync('/proc/self/stat', 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    // A daemon that was started from a shell is in that shell's session, which is not the lab's to change.
    if (Number(session) === process.pid) writeFileSync('/proc/self/autogroup', String(NICE));
  } catch {
    // Only root may raise a share, and only Linux has them. The lab works without it.
  }
}
