import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { claimPort } from '../../app/instance/process/ports.js';
import { downloadFromConda, getBinaryCacheDir } from '../../lab/conda.js';
import { openBucket } from '../../src/evidence/s3.js';
import { until } from './until.js';

const VERSION = '4.18';
const ARCHIVE = {
  name: `seaweedfs-${VERSION}-hfc2019e_0`,
  sha256: '9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288',
  files: ['bin/weed'],
};

/** A real S3-compatible object store on loopback. */
export interface S3Server {
  /** The server's URL, such as `http://127.0.0.1:8333`. */
  readonly endpoint: string;
  /** Environment variables that its clients need. */
  readonly keys: { readonly AWS_ACCESS_KEY_ID: string; readonly AWS_SECRET_ACCESS_KEY: string };
  readonly process: ChildProcess;
  stop(): Promise<void>;
}

const KEYS = { AWS_ACCESS_KEY_ID: 'medic', AWS_SECRET_ACCESS_KEY: 'a key for tests' };
/** The ports that SeaweedFS listens on, allocated in this order. */
const PORTS = ['s3', 's3.grpc', 'master', 'master.grpc', 'volume', 'volume.grpc', 'filer', 'filer.grpc'] as const;

/** Starts SeaweedFS with a bucket named `medic`, downloading it first if necessary. */
export async function startSeaweedFs(): Promise<S3Server> {
  const program = await resolveSeaweedFs();
  const folder = mkdtempSync(join(tmpdir(), 'medic-seaweedfs-'));
  writeFileSync(join(folder, 's3.json'), JSON.stringify(IDENTITIES));
  const claims = await claimPorts();
  const server = spawn(program, buildServerArgs(folder, claims), { stdio: 'ignore', cwd: folder });
  const endpoint = `http://127.0.0.1:${claims.s3.port}`;
  const stop = async () => {
    if (server.exitCode === null && server.signalCode === null && server.kill('SIGKILL')) await once(server, 'exit');
    for (const [part, { port, release }] of Object.entries(claims)) {
      // SeaweedFS also listens on sockets in /tmp, regardless of `TMPDIR`.
      rmSync(`/tmp/seaweedfs-${part.replace('.', '-')}-${port}.sock`, { force: true });
      release();
    }
    rmSync(folder, { recursive: true, force: true });
  };
  // SeaweedFS starts listening before it has a writable volume.
  const first = openBucket({ bucket: 'medic', prefix: '', endpoint, region: 'us-east-1' }, KEYS);
  const takes = () => first.write('first', 'x').then(() => true, noop);
  await until('SeaweedFS takes what is written', takes, { deadlineMs: 60_000 }).catch(async (error) => {
    await stop();
    throw error;
  });
  return { endpoint, keys: KEYS, process: server, stop };
}

const noop = () => undefined;

const IDENTITIES = {
  identities: [
    {
      name: 'medic',
      credentials: [{ accessKey: KEYS.AWS_ACCESS_KEY_ID, secretKey: KEYS.AWS_SECRET_ACCESS_KEY }],
      actions: ['Admin', 'Read', 'Write', 'List'],
    },
  ],
};

type PortClaims = Readonly<Record<(typeof PORTS)[number], Awaited<ReturnType<typeof claimPort>>>>;

async function claimPorts(): Promise<PortClaims> {
  const claims: [string, Awaited<ReturnType<typeof claimPort>>][] = [];
  for (const name of PORTS)
    claims.push([name, await claimPort({ option: `the ${name} of SeaweedFS`, preferred: 18_400 })]);
  return Object.fromEntries(claims) as PortClaims;
}

const buildServerArgs = (folder: string, claims: PortClaims): string[] => [
  'server',
  ...[`-dir=${folder}`, '-filer', '-s3', `-s3.config=${join(folder, 's3.json')}`, '-s3.port.iceberg=0'],
  ...['-ip=127.0.0.1', '-ip.bind=127.0.0.1', '-s3.ip.bind=127.0.0.1', '-master.telemetry=false'],
  ...['-volume.max=20', '-master.volumeSizeLimitMB=64'],
  ...PORTS.map((name) => `-${name.replace(/^(\w+)/, '$1.port')}=${claims[name].port}`),
];

/** Returns the path of `weed`, downloading it first if necessary. */
export async function resolveSeaweedFs(): Promise<string> {
  const folder = join(getBinaryCacheDir('seaweedfs', process.env), VERSION);
  if (!existsSync(join(folder, 'bin/weed'))) await downloadFromConda([ARCHIVE], folder);
  return join(folder, 'bin/weed');
}
