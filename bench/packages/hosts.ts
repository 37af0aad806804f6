import { runInMachine } from '../../lab/machines/machine-exec.js';
import { startMachines } from '../../lab/machines/machines.js';
import { planNetwork } from '../../lab/machines/network.js';
import { ensureRootFsWith } from '../../lab/machines/root-fs.js';
import type { Package } from './sample.js';

export interface PackageHost {
  readonly name: string;
  readonly packages: readonly Package[];
  /** Runs a script as root. */
  run(script: string, ...args: string[]): Promise<string>;
}

/** Boots one host for each list. Their network has no gateway. */
export async function startPackageHosts(dir: string, lists: readonly (readonly Package[])[]) {
  const network = planNetwork(dir);
  const hosts = lists.map((packages, at): PackageHost => {
    const name = `host-${at + 1}`;
    return {
      name,
      packages,
      run: (script, ...args) => runInMachine(dir, name, ['bash', '-c', script, 'bash', ...args]),
    };
  });
  const machines = await Promise.all(
    hosts.map(async ({ name, packages }, at) => ({
      name,
      address: `${network.prefix}.${11 + at}`,
      rootFs: await ensureRootFsWith(
        packages.map((one) => one.name),
        console.error,
        { startsAtBoot: true },
      ),
    })),
  );
  return { hosts, stop: await startMachines({ dir, network, machines, onProgress: console.error }) };
}

/** Of the text files that are equally deep, the first by name. */
export const findDeepestFile = (host: PackageHost, { config }: Package): Promise<string> =>
  host.run(
    `find "$1" -type f ! -name 'README*' ! -name '*.example' -exec grep -Iq . {} ';' -printf '%d %p\\n' | sort -k1,1nr -k2 | head -n 1 | cut -d ' ' -f 2-`,
    config,
  );
