import { toCanonicalJson } from '../../domain/canonical.js';
import { EXECUTED_VARIABLE } from './executed-text.js';

type Fields = Readonly<Record<string, unknown>>;
type Sources = readonly { readonly source: string }[];

export interface ComposeService extends Fields {
  readonly image?: string;
  readonly environment?: Readonly<Record<string, string | null>>;
  readonly volumes?: readonly {
    readonly type: string;
    readonly source?: string;
    readonly target: string;
    readonly read_only?: boolean;
    readonly bind?: { readonly propagation?: string };
  }[];
  readonly ports?: readonly { readonly host_ip?: string; readonly target: number; readonly published?: string }[];
  readonly networks?: Fields;
  readonly devices?: Sources;
  readonly secrets?: Sources;
  readonly configs?: Sources;
  readonly healthcheck?: { readonly test?: readonly string[] };
  readonly deploy?: { readonly replicas?: number; readonly resources?: { readonly reservations?: Fields } };
}

/** The output of `docker compose config`, in which anchors, overrides and variables are resolved. */
export interface ComposeProject
  extends Partial<Readonly<Record<'volumes' | 'networks' | 'secrets' | 'configs', Readonly<Record<string, Fields>>>>> {
  readonly services: Readonly<Record<string, ComposeService>>;
}

/** A container's `HostConfig`, with its `User`, and its `Mounts` as `SOURCE:DESTINATION:MODE`. */
export type Privileges = Fields;

/** Keys that give a container no more power over its machine. Any key that is not known is taken to do so. */
const HARMLESS =
  /^(image|build|pull_policy|platform|profiles|command|entrypoint|working_dir|environment|env_file|labels|annotations|healthcheck|restart|depends_on|links|expose|hostname|domainname|container_name|extra_hosts|dns\w*|logging|init|tty|stdin_open|attach|develop|scale|stop_\w+|cpu\w+|mem\w+|pids_limit|shm_size|ulimits|tmpfs|x-.*)$/;

/** Keys whose values the container must already have, with the engine's names for them. */
const GRANTS: Readonly<Record<string, string>> = {
  privileged: 'Privileged',
  cap_add: 'CapAdd',
  group_add: 'GroupAdd',
  security_opt: 'SecurityOpt',
  sysctls: 'Sysctls',
  network_mode: 'NetworkMode',
  pid: 'PidMode',
  ipc: 'IpcMode',
  uts: 'UTSMode',
  userns_mode: 'UsernsMode',
  runtime: 'Runtime',
  oom_score_adj: 'OomScoreAdj',
};

/** Keys whose values the container must keep. */
const RESTRICTIONS = { cap_drop: 'CapDrop', read_only: 'ReadonlyRootfs', security_opt: 'SecurityOpt' };

const toList = (value: unknown) => [value || []].flat().map((one) => toCanonicalJson(one).replace(/^"CAP_/, '"'));
const isSubset = (part: unknown, whole: unknown) => toList(part).every((one) => toList(whole).includes(one));

type PortBindings = Readonly<
  Record<string, readonly { readonly HostIp?: string; readonly HostPort?: string }[] | null>
>;

/** One side of a mapping may be corrected, as long as the other is already published at that address. */
const isPublished = (port: NonNullable<ComposeService['ports']>[number], privileges: Privileges): boolean =>
  Object.entries((privileges.PortBindings ?? {}) as PortBindings).some(([target, bindings]) =>
    bindings?.some(
      ({ HostIp = '', HostPort }) =>
        ['', '0.0.0.0', port.host_ip].includes(HostIp) &&
        (Number.parseInt(target, 10) === port.target || HostPort === port.published),
    ),
  );

/** Lists the keys by which a service would get more than it has in any of `known`: now, or when it was healthy. */
export function listWidenedKeys(
  project: ComposeProject,
  name: string,
  known: readonly Privileges[],
): readonly string[] {
  const service = project.services[name] ?? {};
  const mounts = known.flatMap(({ Mounts }) =>
    Array.isArray(Mounts) ? Mounts.map((one) => String(one).split(':')) : [],
  );
  const hasMount = (matches: (source: string) => boolean, isReadOnly = false) =>
    mounts.some(([source = '', , mode]) => matches(source) && (isReadOnly || mode === 'rw'));
  const isAllowed = (key: string): boolean | undefined => {
    switch (key) {
      case 'volumes':
        return service.volumes?.every(({ type, source, read_only, bind }) => {
          if (type === 'bind')
            return !bind?.propagation?.endsWith('shared') && hasMount((one) => one === source, read_only);
          const volume = project.volumes?.[source ?? '']?.name;
          return !source || hasMount((one) => one.endsWith(`/volumes/${volume}/_data`), read_only);
        });
      case 'secrets':
      case 'configs':
        return service[key]?.every(({ source }) => {
          const { file, content } = project[key]?.[source] ?? {};
          return content !== undefined || hasMount((one) => one === file, true);
        });
      case 'ports':
        return service.ports?.every(
          (port) => /^(127\.|::1$)/.test(port.host_ip ?? '') || known.some((one) => isPublished(port, one)),
        );
      case 'devices':
        return service.devices?.every(({ source }) =>
          known.some(({ Devices }) => Array.isArray(Devices) && Devices.some((one) => one.PathOnHost === source)),
        );
      case 'networks':
        return Object.keys(service.networks ?? {}).every((network) => {
          const { name: real, driver = 'bridge' } = project.networks?.[network] ?? {};
          return (real !== 'host' && driver === 'bridge') || known.some(({ NetworkMode }) => NetworkMode === real);
        });
      case 'deploy':
        return !service.deploy?.resources?.reservations?.devices || known.some((one) => one.DeviceRequests);
      case 'user':
        return known.some(({ User }) => /^(|0|root)(:|$)/.test(String(User)) || String(User) === service.user);
      default: {
        const property = GRANTS[key];
        if (property) return known.some((one) => isSubset(service[key], one[property]));
        return HARMLESS.test(key) || Object.hasOwn(RESTRICTIONS, key);
      }
    }
  };
  // The engine adds `label=disable` to a privileged container by itself.
  const lifted = Object.entries(RESTRICTIONS).filter(
    ([key, property]) => !known.some((one) => isSubset(one[property], [service[key] ?? [], 'label=disable'].flat())),
  );
  return [...new Set([...Object.keys(service).filter((key) => !isAllowed(key)), ...lifted.map(([key]) => key)])];
}

const isSame = (a: unknown, b: unknown) => toCanonicalJson(a ?? null) === toCanonicalJson(b ?? null);

export const listChangedKeys = (before: Fields = {}, after: Fields = {}): readonly string[] =>
  Object.keys({ ...before, ...after }).filter((key) => !isSame(before[key], after[key]));

/** Lists what an edit changes outside one service, which the next `up` would apply unjudged. Variables may be shared. */
export const listOtherChanges = (before: ComposeProject, after: ComposeProject, name: string): readonly string[] => [
  ...listChangedKeys(before.services, after.services).filter(
    (other) =>
      other !== name &&
      listChangedKeys(before.services[other], after.services[other]).some((key) => !/^(environment|image)$/.test(key)),
  ),
  ...(['volumes', 'networks', 'secrets', 'configs'] as const).filter((part) =>
    listChangedKeys(before[part], after[part]).some((key) => before[part]?.[key] && after[part]?.[key]),
  ),
];

export const changesExecutedText = (before: ComposeProject, after: ComposeProject): boolean =>
  Object.entries(after.services).some(([name, service]) => {
    const old = before.services[name];
    const words = [service.command, service.entrypoint, service.healthcheck?.test].flat().join(' ').split(/\W+/);
    return (
      listChangedKeys(old, service).some((key) => /^(command|entrypoint|image|build|configs|develop)$/.test(key)) ||
      !isSame(old?.healthcheck?.test, service.healthcheck?.test) ||
      listChangedKeys(old?.environment, service.environment).some(
        (key) => EXECUTED_VARIABLE.test(key) || words.includes(key),
      )
    );
  });
