import { expect, it } from '@jest/globals';
import { NodeComparer } from '../../../src/drift/compare/comparer.js';
import { buildBaseline, buildSnapshot } from './snapshots.js';

const MARKER = '/data/standby.signal';
const PRESENT = ['stat', MARKER, '8180 app:app 7 0 1 1 1'];
const MISSING = ['missing', MARKER, ''];

/** Returns a function that compares a node without the marker with one peer, given their role and the peer's marker. */
function openPair(storedPeer) {
  const markers = { own: MISSING, peer: MISSING };
  const buildHost = (name) => ({
    name,
    async run({ sink }) {
      const records = ['out', 'clock', '1 +0000 1', 'data', '/data', '', ...markers[name], 'out', 'end', ''];
      sink(Buffer.from(`${records.join('\0')}\0`));
      return { exitCode: 0, failure: null };
    },
  });
  const comparer = new NodeComparer({
    hosts: new Map(Object.keys(markers).map((name) => [name, buildHost(name)])),
    store: { read: async ({ name }) => (name === 'peer' ? storedPeer : null) },
    getHealthHistory: () => ({ lastHealthyAtMs: null, recovery: null }),
    secrets: [],
    settleMs: 0,
    now: () => 1_000,
  });
  return (role, peerMarker) => {
    markers.peer = peerMarker;
    const nodes = ['own', 'peer'].map((name) => ({
      name,
      role,
      host: name,
      runner: { kind: 'unknown' },
      addresses: [],
    }));
    return comparer.compareFiles({ node: nodes[0], nodes, isHealthy: ({ name }) => name === 'peer' });
  };
}

it.each([
  ['stored', buildBaseline(buildSnapshot({ role: 'replica', facts: { [`entry ${MARKER}`]: 'file' } }))],
  ['cached', null],
])('reads a promoted peer again, instead of using the %s snapshot of its earlier role', async (_, stored) => {
  const compare = openPair(stored);

  expect(await compare('replica', PRESENT)).toMatchObject({ differences: [{ name: MARKER, basis: 'peers' }] });
  expect(await compare('primary', MISSING)).toMatchObject({ peers: ['peer'], differences: [] });
});
