import { renameKey } from '../../../src/domain/text/json.js';
import type { RedisState } from '../state.js';

const renameInServers = (state: RedisState, from: string, to: string): RedisState => ({
  ...state,
  servers: state.servers.map((server) => renameKey(server, from, to)),
});

/** Stored states keep each server's `recent` counters under the key `lately`. */
export const STORAGE = {
  write: (state: RedisState): unknown => renameInServers(state, 'recent', 'lately'),
  read: (stored: unknown): RedisState => renameInServers(stored as RedisState, 'lately', 'recent'),
};
