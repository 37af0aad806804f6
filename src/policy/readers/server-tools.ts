import type { CommandClassifier } from '../classifier.js';
import type { ParsedArguments } from '../shell/options.js';
import {
  buildProgramClassifiers,
  buildSubcommandClassifiers,
  checkHost,
  type Finding,
  type ReadOnlySpec,
} from './reader.js';

const NAME = /^\w[\w.-]*$/;
const NUMBER = /^\d+$/;

/** Requires one of the options that select a read-only operation. Without one, a server would start, for example. */
const requireOneOf =
  (...names: readonly string[]) =>
  ({ given }: ParsedArguments): Finding =>
    given.some(({ name }) => names.includes(name)) ? 'reads' : 'unknown';

const VERSION_ONLY: ReadOnlySpec = { longs: ['version'], must: 'version' };

const POSTGRESQL: Readonly<Record<string, ReadOnlySpec>> = {
  pg_isready: {
    flags: 'q',
    longs: ['quiet'],
    values: {
      'h host': (text, inventory) => (/^\/[\w./-]+$/.test(text) ? 'reads' : checkHost(text, inventory)),
      'p port': NUMBER,
      't timeout': /^([1-9]|[1-5]\d)$/,
      // A database name may also be a connection string, which can name any host.
      'U username d dbname': NAME,
    },
  },
  pg_lsclusters: { flags: 'hjs', longs: ['no-header', 'json', 'start-conf'], operands: [NAME], maxOperands: 2 },
  pg_controldata: { values: { 'D pgdata': 'place' }, operands: ['place'], maxOperands: 1 },
  postgres: VERSION_ONLY,
  psql: VERSION_ONLY,
};

const ETCDCTL: ReadOnlySpec = {
  longs: ['cluster', 'insecure-skip-tls-verify'],
  values: { endpoints: 'host', 'cacert cert key': 'place', 'w write-out dial-timeout command-timeout': 'text' },
};

export const ETCDCTL_CLASSIFIERS = buildSubcommandClassifiers('etcdctl', ETCDCTL, {
  'endpoint (status|health|hashkv), (member|alarm) list, version, cluster-health': {},
});

const KAFKA_BROKERS = { 'bootstrap-server zookeeper': 'host', 'command-config': 'place' } as const;

const KAFKA_TOPICS: ReadOnlySpec = {
  longs: [
    ...['list', 'describe', 'exclude-internal', 'topics-with-overrides'],
    ...['under-replicated', 'under-min-isr', 'at-min-isr', 'unavailable'].map((kind) => `${kind}-partitions`),
  ],
  values: { ...KAFKA_BROKERS, topic: NAME },
  checkOptions: requireOneOf('list', 'describe'),
};

const KAFKA_GROUPS: ReadOnlySpec = {
  longs: ['list', 'describe', 'all-groups', 'members', 'offsets', 'state', 'verbose'],
  values: { ...KAFKA_BROKERS, group: NAME },
  checkOptions: requireOneOf('list', 'describe'),
};

const JSTAT: ReadOnlySpec = {
  dashes: 'one',
  longs: ['gc', 'gcutil', 'gccause', 'gccapacity', 'gcnew', 'gcold', 'class', 'compiler', 't'],
  // A process ID, an interval in milliseconds and a count
  operands: [NUMBER],
  minOperands: 1,
  maxOperands: 3,
  getWaitSeconds: ({ operands: [, interval, count] }) =>
    interval ? (Number(interval.text) / 1_000) * (Number(count?.text) || Number.POSITIVE_INFINITY) : 0,
};

/** Classifiers for the status commands of common servers. None of them accepts a query of the caller's own. */
export const SERVER_TOOL_CLASSIFIERS: readonly CommandClassifier[] = [
  ...buildProgramClassifiers({
    ...POSTGRESQL,
    // `nginx -t` is not a read, because it creates the log files and folders that the configuration names.
    nginx: { flags: 'vV', checkOptions: requireOneOf('v', 'V') },
    etcd: VERSION_ONLY,
    kcat: { flags: 'LJ', values: { b: 'host', t: NAME }, must: 'L' },
    jstat: JSTAT,
  }),
  ...ETCDCTL_CLASSIFIERS,
  // Some packages install Kafka's tools without the `.sh`.
  ...['', '.sh'].flatMap((suffix) => [
    ...buildProgramClassifiers({
      [`kafka-topics${suffix}`]: KAFKA_TOPICS,
      [`kafka-consumer-groups${suffix}`]: KAFKA_GROUPS,
      [`kafka-log-dirs${suffix}`]: {
        longs: ['describe'],
        values: { ...KAFKA_BROKERS, 'broker-list topic-list': 'text' },
        must: 'describe',
      },
      [`kafka-broker-api-versions${suffix}`]: { values: KAFKA_BROKERS },
    }),
    ...buildSubcommandClassifiers(
      `kafka-metadata-quorum${suffix}`,
      { values: KAFKA_BROKERS },
      { describe: { longs: ['status', 'replication'] } },
    ),
  ]),
];
