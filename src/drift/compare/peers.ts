import { getDifferenceKey } from '../../domain/drift/comparison.js';
import { describeLines } from '../snapshot/path-facts.js';
import { indexFacts, parseFactKey, type Snapshot } from '../snapshot/snapshot.js';
import type { Baseline } from '../snapshot/store.js';

type Identity = Snapshot['identity'];

/** Replaces each peer's names, addresses and ports with the node's: `/data/tikv-1` becomes `/data/tikv-2`. */
export function translatePeers(
  peers: readonly Baseline[],
  identity: Identity,
  current?: Snapshot,
): readonly Baseline[] {
  const texts = peers.map(({ atStart, latest }) => new Set([...listTexts(atStart), ...listTexts(latest)]));
  const ownTexts = new Set(current ? listTexts(current) : []);
  return peers.map(({ atStart, latest }) => {
    const labels = Object.keys(latest.identity);
    const isCommon = (label: string) => peers.every((peer) => peer.latest.identity[label] === latest.identity[label]);
    const replaceAll = createReplacer(latest.identity, identity, labels);
    const replaceCommon = createReplacer(latest.identity, identity, labels.filter(isCommon));
    // Replaces the peer's name, address and ports in a string with this node's. Strings that are identical on every
    // peer, such as a member list, are an exception. They are left unchanged if this node has them too. Otherwise, only
    // values that all peers share, such as a port, are replaced.
    const translate = (text: string) => {
      if (!texts.every((set) => set.has(text))) return replaceAll(text);
      return ownTexts.has(text) ? text : replaceCommon(text);
    };
    return { atStart: translateSnapshot(atStart, translate), latest: translateSnapshot(latest, translate) };
  });
}

const listTexts = ({ facts, lines }: Snapshot): readonly string[] => [
  ...Object.entries(facts).flatMap(([key, value]) => [parseFactKey(key).name, value ?? '']),
  ...Object.values(lines).flat(),
];

function createReplacer(from: Identity, to: Identity, labels: readonly string[]): (text: string) => string {
  const pairs = new Map<string, string>();
  for (const label of labels) {
    const [old, replacement] = [from[label], to[label]];
    if (old && replacement && !pairs.has(old)) pairs.set(old, replacement);
  }
  if (pairs.size === 0) return (text) => text;
  const words = [...pairs.keys()].sort((a, b) => b.length - a.length).map((word) => word.replace(/[^\w]/g, '\\$&'));
  const pattern = new RegExp(`(?<![A-Za-z0-9])(?:${words.join('|')})(?![A-Za-z0-9])`, 'g');
  return (text) => text.replace(pattern, (word) => pairs.get(word) ?? word);
}

function translateSnapshot(snapshot: Snapshot, translate: (text: string) => string): Snapshot {
  const mapKeys = <T>(record: Readonly<Record<string, T>>, map: (value: T) => T = (value) => value) =>
    Object.fromEntries(Object.entries(record).map(([path, value]) => [translate(path), map(value)]));
  const lines = mapKeys(snapshot.lines, (text) => text.map(translate));
  const facts = Object.entries(snapshot.facts).map(([key, value]) => {
    const { kind, name: original } = parseFactKey(key);
    const name = translate(original);
    const text = kind === 'file' ? lines[name] : undefined;
    return [getDifferenceKey({ kind, name }), text ? describeLines(text) : value && translate(value)] as const;
  });
  const { dependencies } = snapshot;
  return {
    ...snapshot,
    facts: indexFacts(facts),
    lines,
    inodes: mapKeys(snapshot.inodes),
    listings: mapKeys(snapshot.listings),
    dataFiles: mapKeys(snapshot.dataFiles ?? {}),
    logFiles: snapshot.logFiles.map(translate),
    outliers: snapshot.outliers.map(translate),
    dependencies: {
      ...dependencies,
      workingDirectory: dependencies.workingDirectory && translate(dependencies.workingDirectory),
      startFiles: dependencies.startFiles.map(translate),
      dataDirs: dependencies.dataDirs.map(translate),
      paths: dependencies.paths.map(translate),
      ports: dependencies.ports.map((port) => Number(translate(`tcp/${port}`).slice('tcp/'.length)) || port),
    },
  };
}
