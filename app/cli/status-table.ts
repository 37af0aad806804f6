import type { Instant } from '../../src/domain/ids.js';
import type { Coverage } from '../../src/domain/monitor/unknown-checks.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { age } from './age.js';
import type { Table } from './table.js';
import { typedCommand } from './typed-command.js';

/** Everything that `medic status` shows; what did not answer is `null`. */
export interface MedicStatus {
  readonly home: string;
  /** `null`: nothing runs. */
  readonly medic: { readonly pid: number; readonly since: string; readonly isUp: boolean } | null;
  readonly temporal: { readonly address: string; readonly ui: string | null; readonly answers: boolean } | null;
  /** `busy`: why it does not judge everything. */
  readonly worker: { readonly answers: boolean; readonly busy: string | null; readonly metrics: string } | null;
  readonly labs: readonly { readonly dir: string; readonly nodes: number; readonly running: number }[];
  /** `lastLook` `null`: none yet, or nobody can tell. */
  readonly subjects: readonly WatchedSubject[];
  readonly frozen: readonly { readonly subject: string; readonly by: string; readonly reason: string }[] | null;
  readonly tickets: { readonly open: number; readonly needSomebody: readonly NeedySummary[]; readonly from: Source };
}

/** Coverage is present only for subjects that this machine's worker watches. */
interface WatchedSubject extends Partial<Coverage> {
  readonly name: string;
  readonly lastLook: Instant | null;
  /** Only where several workers are: which one watches it, `null`: none; and since when. */
  readonly by?: string | null;
  readonly since?: Instant | null;
}

/** `archive`: as they stood when they were written there. */
type Source = 'temporal' | 'archive';
type NeedySummary = Pick<TicketStatus, 'ticket' | 'phase' | 'symptom' | 'waitsFor'>;

interface Asked {
  /** As it was typed. */
  readonly home: string;
  /** Epoch ms. */
  readonly now: number;
}

/** Without a look for so long a subject is not watched: samples are 5 s apart at most. */
const UNWATCHED_MS = 60_000;
/** More would push the rest off the screen. */
const SHOWN_TICKETS = 8;

/** All of `medic status` on one screen. */
export const statusTable = (seen: MedicStatus, asked: Asked): Table => ({
  heads: ['WHAT', 'STATE'],
  rows: [
    ['medic', medicWords(seen, asked)],
    ['home', seen.home],
    ...(seen.temporal ? [['temporal', temporalWords(seen.temporal)]] : []),
    ...(seen.worker ? [['worker', workerWords(seen.worker)]] : []),
    ...seen.labs.map((lab) => ['lab', labWords(lab)]),
    ...(seen.worker?.answers === false ? [['subjects', 'nothing is watched: no worker answers']] : []),
    ...seen.subjects.map((subject) => [
      subject.name,
      [watchWords(subject, asked.now), ...coverageWords(subject)].join(' · '),
    ]),
    ...(seen.medic?.isUp ? [['frozen', frozenWords(seen.frozen)]] : []),
    ['tickets', ticketWords(seen.tickets, asked)],
    ...seen.tickets.needSomebody
      .slice(0, SHOWN_TICKETS)
      .map(({ ticket, phase, symptom, waitsFor }) => [ticket, `${phase}: ${symptom} · waits for ${waitsFor}`]),
  ],
});

function medicWords({ medic }: MedicStatus, { home, now }: Asked): string {
  if (!medic) return `does not run; start it with ${typedCommand('up', home)}`;
  const since = `pid ${medic.pid}, since ${medic.since} (${age(now - Date.parse(medic.since))})`;
  return medic.isUp ? `runs, ${since}` : `is coming up, ${since}`;
}

function temporalWords({ address, ui, answers }: NonNullable<MedicStatus['temporal']>): string {
  return `${address} ${answers ? 'answers' : 'does not answer'}${ui ? ` · ui ${ui}` : ''}`;
}

function workerWords({ answers, busy, metrics }: NonNullable<MedicStatus['worker']>): string {
  if (!answers) return `does not answer at ${metrics}`;
  return busy ? `${busy}; what may only be late is not judged` : `runs · metrics ${metrics}`;
}

const labWords = ({ dir, nodes, running }: MedicStatus['labs'][number]): string =>
  nodes === 0 ? `does not run · ${dir}` : `${running} of ${nodes} nodes run · ${dir}`;

function watchWords({ lastLook, by, since }: WatchedSubject, now: number): string {
  if (by !== undefined) {
    const sinceThen = since ? ` since ${since} (${age(now - Date.parse(since))})` : '';
    return by === null ? `nobody watches it${sinceThen}` : `watched by ${by}${sinceThen}`;
  }
  if (lastLook === null) return 'not read yet';
  const agoMs = now - Date.parse(lastLook);
  return agoMs > UNWATCHED_MS ? `not watched since ${lastLook} (${age(agoMs)})` : `watched, last ${age(agoMs)} ago`;
}

const coverageWords = ({ unknownChecks = [], missingSources = [] }: WatchedSubject): string[] => [
  ...(unknownChecks.length > 0 ? [`cannot check: ${unknownChecks.join(', ')}`] : []),
  ...(missingSources.length > 0 ? [`coverage gaps: ${missingSources.join('; ')}`] : []),
];

function frozenWords(frozen: MedicStatus['frozen']): string {
  if (frozen === null) return 'not known: no answer in time';
  return frozen.map(({ subject, by, reason }) => `${subject}, by ${by}: ${reason}`).join('; ') || 'no';
}

function ticketWords({ open, needSomebody, from }: MedicStatus['tickets'], { home }: Asked): string {
  const source = from === 'archive' ? ', by the archive alone' : '';
  if (open === 0) return `none open${source}`;
  const needy = needSomebody.length;
  const see = needy > 0 ? `: ${typedCommand(`show ${needSomebody[0]?.ticket}`, home)}` : '';
  return `${open} open${source}, ${needy} ${needy === 1 ? 'needs' : 'need'} somebody${see}`;
}
