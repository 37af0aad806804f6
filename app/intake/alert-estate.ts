import type { SubjectContexts } from '../../activities/subject-context.js';
import { type AlertEstate, type AlertMatcher, indexHosts } from '../../src/domain/dispatch/resolve-alert.js';
import { memoizeByObject } from '../../src/domain/memoize.js';
import { type Estate, planImplicitSubjects } from '../config/implicit-subjects.js';

/** Without `contexts`, the nodes of services are unknown, so an alert about one resolves to its host. */
export function buildAlertEstate(estate: Estate, contexts: SubjectContexts = new Map()): AlertEstate {
  const { placeHost, placeWorkload, placeOther, byName } = planImplicitSubjects(estate);
  const services = new Map<string, AlertMatcher>();
  for (const config of estate.subjects) {
    const declared = 'unit' in config ? [String(config.unit)] : [];
    const onHosts = config.hosts.flatMap((host) => host.container ?? host.services);
    const units = [config.name, ...declared, ...onHosts].map((unit) => unit.replace(/\.service$/, ''));
    services.set(config.name, { units, environment: config.environment, kubernetes: config.kubernetes });
  }
  for (const [name, { subject }] of contexts) {
    // A service's context is replaced when it changes owner.
    const findNodeAt = (address: string) => contexts.get(name)?.findNodeAt?.(address) ?? null;
    const serves = (address: string) => {
      const api = findNodeAt(address) === null ? undefined : contexts.get(name)?.endpoints()[address];
      return api !== undefined && !subject.tools?.includes(api);
    };
    services.set(name, { ...services.get(name), findNodeAt, serves, alertNames: subject.alertNames });
  }
  const hosts = estate.hosts.map((host) => ({
    // A container can have the address of the machine that runs it.
    names: [host.name, host.alias, ...(host.container ? [] : [host.address, host.ssh?.address])].flatMap(
      (one) => one ?? [],
    ),
    environment: host.environment,
    placement: placeHost(host),
  }));
  return {
    services,
    environments: [...new Set([estate, ...estate.subjects, ...estate.hosts].flatMap((one) => one.environment ?? []))],
    findHost: indexHosts(hosts),
    placeWorkload,
    catchAll: placeOther().subject,
    catchAllEnvironment: byName.get(placeOther().subject)?.environment,
    severities: estate.severities,
  };
}

/** Like `buildAlertEstate`, for settings whose `hosts` are replaced when the inventory changes. */
export function followAlertEstate(settings: Estate, contexts: SubjectContexts): AlertEstate {
  const build = memoizeByObject((_: Estate['hosts']) => buildAlertEstate(settings, contexts));
  return new Proxy(build(settings.hosts), { get: (_, key) => Reflect.get(build(settings.hosts), key) });
}
