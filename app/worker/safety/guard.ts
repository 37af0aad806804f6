import type { Call } from '../../../src/domain/diagnosis/query.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { FleetLimits } from '../../../src/domain/fleet/state.js';
import { isImplicitSubject } from '../../../src/domain/ids.js';
import { formatNames } from '../../../src/domain/monitor/self-monitor.js';
import type { Authority } from '../../../src/policy/authority.js';
import { getEffectiveAutonomy, type PolicyFile } from '../../../src/policy/policy-file.js';
import type { Estate } from '../../config/implicit-subjects.js';
import type { AccessList } from '../../web/deps.js';
import type { WorkerSettings } from '../settings.js';
import type { SettingsExchange } from './exchange.js';
import {
  filterAuthority,
  filterAutonomy,
  filterPerson,
  filterPolicy,
  filterTokens,
  getHostRepairsKey,
  hashValue,
  type Stands,
} from './grants.js';
import { NO_PEOPLE } from './own-settings.js';
import { getSubjectPart, LOGIN_PART, listStartupSettings, type StartupSetting } from './startup-settings.js';

export interface GuardOptions {
  readonly exchange: SettingsExchange;
  /** What the worker runs with. Its `hosts` are replaced when the inventory changes. */
  readonly started: Estate & Pick<WorkerSettings, 'web'>;
  readonly worker: string;
  /** Lists a service's playbooks that could not be replaced with the shared version. */
  readonly listOutdatedPlaybooks: (subject: string) => readonly string[];
}

/** Lets a worker allow only what both its own files and the shared record allow. The record alone grants nothing. */
export class SafetyGuard {
  #outdated: { readonly hosts: object; readonly entries: number; readonly settings: StartupSetting[] } | undefined;

  constructor(private readonly options: GuardOptions) {}

  /** Until the record has been read, a plan is shown by the worker's own files. `confirm` lets none run before then. */
  readonly #stands: Stands = (key, value) => {
    const { own, record } = this.options.exchange;
    return !own || record.getValue(key) === hashValue(value);
  };

  async limitAuthority(authority: Authority): Promise<Authority> {
    await this.options.exchange.sendEdits();
    const observed = (this.options.exchange.own?.settings ?? []).flatMap(({ key, part }) =>
      key === getHostRepairsKey(part) && !this.#stands(key) ? [[part, 'observe'] as const] : [],
    );
    const autonomy = { ...authority.autonomy, ...Object.fromEntries(observed) };
    return filterAuthority({ ...authority, autonomy }, this.#stands);
  }

  async limitAccess({ people, tokens }: AccessList): Promise<AccessList> {
    const { exchange } = this.options;
    await (exchange.own ? exchange.sendEdits() : exchange.run());
    return { people: people.map((one) => filterPerson(one, this.#stands)), tokens: filterTokens(tokens, this.#stands) };
  }

  /** If `confirm` would refuse a step, its plan is not pre-approved. It then waits, and a person is notified. */
  async limitPolicy(subject: string, own: PolicyFile): Promise<PolicyFile> {
    const { exchange } = this.options;
    await exchange.sendEdits();
    const part = getSubjectPart(subject);
    const policy = isImplicitSubject(subject) ? own : filterPolicy(part, own, this.#stands);
    const isHeld = !exchange.isConfirmed || this.#listObstacles(subject).length > 0;
    const autonomy = filterAutonomy(part, policy.autonomy, this.#stands);
    return { ...policy, autonomy: isHeld ? getEffectiveAutonomy(autonomy, 'ask') : autonomy };
  }

  limitRepairs(own: FleetLimits): FleetLimits {
    const lower = (name: keyof FleetLimits) =>
      Math.min(own[name], Number(this.options.exchange.record.getValue(`repairs.${name}`) ?? own[name]));
    return { maxConcurrent: lower('maxConcurrent'), massFailure: lower('massFailure') };
  }

  /**
   * Reads the record afresh, before anything is approved or changed.
   *
   * @throws MedicError `MEDIC_WORKER_OUTDATED` if the worker must not repair these services, or `MEDIC_STORE_UNREACHABLE`.
   */
  async confirm(subjects: readonly string[]): Promise<void> {
    const { exchange } = this.options;
    await exchange.run();
    const lacksPeople = !this.#stands(NO_PEOPLE) && exchange.own?.settings.some(({ key }) => key === NO_PEOPLE);
    this.#refuse([...(lacksPeople ? ['people'] : []), ...new Set(subjects.flatMap((one) => this.#listObstacles(one)))]);
  }

  /** Throws `MEDIC_WORKER_OUTDATED` if the web page still uses a kind of login that has been replaced. */
  assertLoginCurrent(): void {
    this.#refuse(this.listOutdated().flatMap(({ part, key }) => (part === LOGIN_PART ? key : [])));
  }

  findQueryRefusal(subject: string, call: Call): string | null {
    const keys = this.listOutdated().flatMap(({ key, allowsQuery }) => (allowsQuery?.(subject, call) ? key : []));
    return keys.length > 0 ? `MEDIC_WORKER_OUTDATED: ${this.#describe(keys)}` : null;
  }

  /** Lists the settings that have changed since the worker read them at startup, unless they now only grant more. */
  listOutdated(): readonly StartupSetting[] {
    const {
      started,
      exchange: { record },
    } = this.options;
    if (this.#outdated?.hosts !== started.hosts || this.#outdated.entries !== record.entries) {
      const inForce = listStartupSettings(started, started.web);
      const settings = record
        .listDifferences(inForce, new Set(inForce.map(({ part }) => part)))
        .filter(({ kind, value, part }) => record.parts.has(part) && (kind === 'limit' || value !== null));
      this.#outdated = { hosts: started.hosts, entries: record.entries, settings };
    }
    return this.#outdated.settings;
  }

  #listObstacles(subject: string): string[] {
    const start = `${getSubjectPart(subject)}.`;
    const keys = this.listOutdated().flatMap(({ key }) => (key.startsWith(start) ? key : []));
    return [...keys, ...this.options.listOutdatedPlaybooks(subject)];
  }

  #describe(names: readonly string[]): string {
    return `worker ${this.options.worker} runs with outdated settings: ${formatNames(names)}`;
  }

  #refuse(names: readonly string[]): void {
    if (names.length > 0) throw new MedicError('MEDIC_WORKER_OUTDATED', this.#describe(names));
  }
}
