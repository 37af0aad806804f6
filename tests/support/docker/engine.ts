import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installCondaPrograms } from '../conda.js';
import { unpackDebianPackage } from '../debian.js';
import { buildImage, type ImageSpec } from '../images/image.js';
import { type IsolatedHost, startIsolatedHost } from '../isolated-host/host.js';
import { until } from '../until.js';

/**
 * A real Docker engine that runs on an isolated host and listens on that host's default Docker socket. It cannot pull
 * images.
 */
export interface DockerEngine {
  readonly host: IsolatedHost;
  /** Runs `docker` on the host, and returns its standard output. */
  docker(...args: string[]): Promise<string>;
  /** Runs `docker compose` on the host, and returns its standard output. */
  compose(...args: string[]): Promise<string>;
  /** Loads an image, given as an `ImageSpec` or as the path of a tar file. */
  loadImage(image: ImageSpec | string): Promise<void>;
  stop(): Promise<void>;
}

const COMPOSE = {
  name: 'docker-compose-5.5.1-hfc2019e_0',
  sha256: '3e0d851dd1a79de75ae7b07d4821179dac2724d870a76b207a6832670bec1bc0',
  files: ['bin/docker-compose'],
};
const COMMAND_TIMEOUT_MS = 300_000;

/**
 * Script for a DNS server that has no records. Docker forwards lookups of a stopped container's name to the host's DNS
 * server. Without such a server, each lookup would wait 10 s. The argument is the address to listen on.
 */
const EMPTY_DNS_SERVER = `const socket = require('dgram').createSocket('udp4').bind(53, process.argv[1]);
socket.on('message', (query, { port, address }) => {
  query.writeUInt16BE(0x8183, 2);
  socket.send(query, port, address);
});`;

export async function startDockerEngine(): Promise<DockerEngine> {
  const [debian, conda] = await Promise.all([unpackDebianPackage('docker.io'), installCondaPrograms(COMPOSE)]);
  const host = await startIsolatedHost({ path: [join(debian, 'usr/bin'), join(debian, 'usr/sbin')] });
  const docker = async (...args: string[]) =>
    (await host.run('docker', args, { timeoutMs: COMMAND_TIMEOUT_MS })).stdout;
  try {
    const plugins = join(host.folder, 'home/.docker/cli-plugins');
    mkdirSync(plugins, { recursive: true });
    symlinkSync(join(conda, 'docker-compose'), join(plugins, 'docker-compose'));
    await startDaemon(host);
  } catch (error) {
    await host.stop();
    throw error;
  }
  return {
    host,
    docker,
    compose: (...args) => docker('compose', ...args),
    async loadImage(image) {
      await docker('load', '--input', typeof image === 'string' ? image : await buildImage(host.folder, image));
    },
    stop: host.stop,
  };
}

async function startDaemon(host: IsolatedHost): Promise<void> {
  const config = join(host.folder, 'daemon.json');
  const init = join(await unpackDebianPackage('tini'), 'usr/bin/tini-static');
  writeFileSync(
    config,
    JSON.stringify({ 'exec-opts': ['native.cgroupdriver=cgroupfs'], 'oom-score-adjust': 0, 'init-path': init }),
  );
  host.startDaemon('dns', process.execPath, ['-e', EMPTY_DNS_SERVER, host.address]);
  host.startDaemon('dockerd', 'dockerd', ['--config-file', config]);
  const isReady = async () => (await host.run('docker', ['version'], { reject: false })).exitCode === 0 || undefined;
  await until('the Docker engine to respond', isReady, {
    deadlineMs: 60_000,
    everyMs: 250,
    seen: () => host.readLog('dockerd'),
  });
}
