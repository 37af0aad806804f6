import { fileURLToPath } from 'node:url';
import type { LabKind } from '../labd/kind.js';
import { ENGINE } from '../labd/start-line.js';
import { writeTool } from '../labd/tool.js';
import type { RedisProgram } from '../redis/program.js';
import { confFile, writeRedisConfs } from './redis-conf.js';
import { makeSource } from './source.js';
import { type LimiterNode, type LimiterRole, linkPort, ofRole, planLimiter, portOf } from './topology.js';

/** The rate limiter lab has a fixed size. */
export type LimiterShape = Readonly<Record<string, never>>;

const SCRIPTS = {
  link: './link/main.js',
  limiter: './node/main.js',
  clients: './clients/main.js',
  job: './job/main.js',
};

/** Lab type for the rate limiter on a real Redis. */
export const limiterKind = ({ server, cli }: RedisProgram): LabKind<LimiterShape, LimiterRole> => ({
  subject: 'rate-limiter',
  usualShape: {},
  plan: planLimiter,
  command(node, { dir, nodes }) {
    if (node.role === 'redis') return [server, confFile(dir, node)];
    if (node.role === 'sentinel') return [server, confFile(dir, node), '--sentinel'];
    return [process.execPath, ...ENGINE, scriptAt(SCRIPTS[node.role]), ...optionsOf(node, { dir, nodes })];
  },
  prepare(lab) {
    writeRedisConfs(lab);
    makeSource(lab.dir);
    writeTool({ dir: lab.dir, name: 'redis-cli', command: [cli] });
    writeTool({
      dir: lab.dir,
      name: 'limiterctl',
      command: [process.execPath, scriptAt('./ctl.js'), '--lab', lab.dir],
    });
  },
});

const scriptAt = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

interface Around {
  readonly dir: string;
  readonly nodes: readonly LimiterNode[];
}

function optionsOf(node: LimiterNode, { dir, nodes }: Around): readonly string[] {
  const [links, sentinels] = [`--links=${linksIn(nodes)}`, `--sentinels=${portsOf(nodes, 'sentinel')}`];
  const listen = `--listen=${portOf(node)}`;
  switch (node.role) {
    case 'link':
      return [links];
    case 'limiter':
      return [`--name=${node.name}`, listen, `--lab=${dir}`, sentinels, links];
    case 'clients':
      return [listen, `--nodes=${portsOf(nodes, 'limiter')}`, ...(node.isSpare ? ['--flood'] : [])];
    default:
      return [sentinels];
  }
}

const portsOf = (nodes: readonly LimiterNode[], role: LimiterRole): string => ofRole(nodes, role).map(portOf).join();

function linksIn(nodes: readonly LimiterNode[]): string {
  const [link] = ofRole(nodes, 'link');
  return ofRole(nodes, 'redis')
    .map((redis, index) => `${portOf(redis)}=${link ? linkPort(link, index) : 0}`)
    .join();
}
