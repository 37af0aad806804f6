import type { ClientPort, Reachability } from '../state.js';

/** Describes a port's reachability, for example `connection refused` or `connected, but no answer within 900 ms`. */
export function describeReachability(reach: Reachability): string {
  switch (reach.kind) {
    case 'answers':
      return reach.status === 200 ? `responds in ${reach.ms} ms` : `responds with HTTP ${reach.status}`;
    case 'refused':
      return 'connection refused';
    case 'silent':
      return `${reach.connected ? 'connected, but no answer' : 'no connection'} within ${reach.afterMs} ms`;
    case 'broken':
      return reach.why;
  }
}

/** Describes a client port, for example `open`, `connection refused` or `no connection within 900 ms`. */
export function describeClientPort(port: ClientPort): string {
  switch (port.kind) {
    case 'open':
      return 'open';
    case 'refused':
      return 'connection refused';
    case 'silent':
      return `no connection within ${port.afterMs} ms`;
    case 'broken':
      return port.why;
  }
}

/** Formats a count as `1 region has` or `7 regions have`. */
export function formatRegionsHave(count: number): string {
  return count === 1 ? '1 region has' : `${count} regions have`;
}
