import { compiledFile } from '../../src/util/package-root.js';
import type { LabKind } from '../labd/kind.js';
import { V8_FLAGS } from '../labd/node-arguments.js';
import { writeTool } from '../labd/tool.js';
import type { RedisProgram } from '../redis/program.js';
import { getConfPath, writeRedisConfs } from './redis-conf.js';
import { createSourceRepository } from './source.js';
import { filterByRole, getLinkPort, getNodePort, type LimiterNode, type LimiterRole, planLimiter } from './topology.js';

/** Size options of the rate limiter lab. There are none, because its size is fixed. */
export type LimiterShape = Readonly<Record<string, never>>;

const SCRIPTS = {
  link: 'lab/limiter/link/main.ts',
  limiter: 'lab/limiter/node/main.ts',
  clients: 'lab/limiter/clients/main.ts',
  job: 'lab/limiter/job/main.ts',
} as const;

/** Lab type for the rate limiter on a real Redis. */
export const createLimiterLabKind = ({ server, cli }: RedisProgram): LabKind<LimiterShape, LimiterRole> => ({
  subject: 'rate-limiter',
  usualShape: {},
  plan: planLimiter,
  command(node, { dir, nodes }) {
    if (node.role === 'redis') return [server, getConfPath(dir, node)];
    if (node.role === 'sentinel') return [server, getConfPath(dir, node), '--sentinel'];
    return [process.execPath, ...V8_FLAGS, compiledFile(SCRIPTS[node.role]), ...buildNodeOptions(node, { dir, nodes })];
  },
  prepare(lab) {
    writeRedisConfs(lab);
    createSourceRepository(lab.dir);
    writeTool({ dir: lab.dir, name: 'redis-cli', command: [cli] });
    writeTool({
      dir: lab.dir,
      name: 'limiterctl',
      command: [process.execPath, compiledFile('lab/limiter/ctl.ts'), '--lab', lab.dir],
    });
  },
});

interface LabContext {
  readonly dir: string;
  readonly nodes: readonly LimiterNode[];
}

function buildNodeOptions(node: LimiterNode, { dir, nodes }: LabContext): readonly string[] {
  const [links, sentinels] = [`--links=${formatLinks(nodes)}`, `--sentinels=${formatPorts(nodes, 'sentinel')}`];
  const listen = `--listen=${getNodePort(node)}`;
  switch (node.role) {
    case 'link':
      return [links];
    case 'limiter':
      return [`--name=${node.name}`, listen, `--lab=${dir}`, sentinels, links];
    case 'clients':
      return [listen, `--nodes=${formatPorts(nodes, 'limiter')}`, ...(node.isSpare ? ['--flood'] : [])];
    default:
      return [sentinels];
  }
}

const formatPorts = (nodes: readonly LimiterNode[], role: LimiterRole): string =>
  filterByRole(nodes, role).map(getNodePort).join();

function formatLinks(nodes: readonly LimiterNode[]): string {
  const [link] = filterByRole(nodes, 'link');
  return filterByRole(nodes, 'redis')
    .map((redis, index) => `${getNodePort(redis)}=${link ? getLinkPort(link, index) : 0}`)
    .join();
}
