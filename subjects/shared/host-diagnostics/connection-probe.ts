/** TCP connection attempts to one port. Nothing is sent over a connection that succeeds. */
export interface Probe {
  readonly address: string;
  readonly port: number;
  readonly attempts: number;
}

export interface ProbeResult {
  readonly connected: number;
  /** Attempts that failed immediately with a reset or an ICMP error. */
  readonly refused: number;
  readonly timedOut: number;
}

/** Each attempt is a process, and a query may start at most 250 processes. */
export const MAX_ATTEMPTS_PER_HOST = 128;

export function parseProbeResults(output: string, probes: readonly Probe[]): readonly ProbeResult[] | null {
  const lines = output.split('\n');
  if (!lines.includes('probes ended')) return null;
  return probes.map(({ attempts }, index) => {
    const count = (outcome: string) => lines.filter((line) => line === `probe ${index} ${outcome}`).length;
    const [connected, refused] = [count('connected'), count('refused')];
    return { connected, refused, timedOut: attempts - connected - refused };
  });
}

export const hasFailed = ({ refused, timedOut }: ProbeResult): boolean => refused + timedOut > 0;
