/** Exits when labd closes this process's stdin, so that the lab cannot outlive its daemon. */
export function exitWithLabd(): void {
  process.stdin.on('close', () => process.exit(0)).resume();
  process.on('SIGTERM', () => process.exit(0));
  process.stdout.on('error', () => undefined);
}
