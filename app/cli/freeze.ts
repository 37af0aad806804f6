import { getFreezeId } from '../../src/domain/dispatch/dispatcher.js';
import { MedicError } from '../../src/domain/errors.js';
import { describeStop, findStop, formatLiftCommand, getStopSigningId } from '../../src/domain/fleet/stops.js';
import { formatNames } from '../../src/domain/monitor/self-monitor.js';
import { MAX_NOTE_LENGTH } from '../../src/domain/ticket/interventions.js';
import { findDefaultSubject, listSubjects, readDispatchersWithHolds } from '../client/dispatcher-states.js';
import { getGateControls } from '../client/gate-client.js';
import { getSubjectControls } from '../client/subject-controls.js';
import { getShortExpiry } from '../client/ticket-messages.js';
import { type SpeakerOptions, signUserMessage } from './answer.js';
import { getAuthorName } from './author.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import type { Screen } from './screen.js';
import { type InstanceSession, withLiveSession } from './session.js';

interface Scope {
  readonly subject?: string;
  readonly all?: true;
}

type UnfreezeOptions = CliOptions & SpeakerOptions & Scope & { readonly massFailure?: true; readonly action?: string };

/** Implements `medic service freeze`. No actions run on a service while it is frozen. */
export async function freeze(
  options: CliOptions & Scope & { readonly reason: string },
  screen: Screen,
): Promise<number> {
  const { home, reason } = options;
  if (reason.length > MAX_NOTE_LENGTH)
    throw new MedicError('MEDIC_USAGE', `--reason must have at most ${MAX_NOTE_LENGTH} characters`);
  const request = { by: getAuthorName(options.by), reason };
  await withLiveSession(home, async (session) => {
    if (options.all) {
      await getGateControls(session).freeze(request);
      return screen.out('all services frozen: Medic will start no further step on any service');
    }
    const { subject, others } = await chooseService(session, options);
    await getSubjectControls(session.client, subject).freeze(request);
    screen.out(`${subject} frozen: Medic will run no actions on this service`);
    if (others.length > 0)
      screen.err(
        `Not frozen by this: ${formatNames(others)}. To stop every repair: ${formatCliCommand('service freeze --all --reason TEXT', home)}`,
      );
  });
  return EXIT.ok;
}

/** Returns the service that is meant and, if the user has not named it, the services that they may have meant too. */
async function chooseService({ client }: InstanceSession, { subject: named }: Scope) {
  if (named !== undefined) return { subject: named, others: [] };
  const [subject, all] = await Promise.all([findDefaultSubject(client), listSubjects(client)]);
  if (all.length > 0 && !all.includes(subject))
    throw new MedicError(
      'MEDIC_SUBJECT_UNKNOWN',
      `Medic monitors several services: ${formatNames(all)}`,
      'Pass --all, or --service NAME.',
    );
  return { subject, others: all.filter((other) => other !== subject) };
}

/** Succeeds even if nothing was frozen. Ends by listing what still holds repairs back. */
export const unfreeze = (options: UnfreezeOptions, screen: Screen): Promise<number> =>
  withLiveSession(options.home, async (session) => {
    const { all, massFailure, action, home } = options;
    const id = action === undefined ? (all && 'freeze') || (massFailure && 'mass-failure') : `suspension:${action}`;
    screen.out(id ? await liftStop(session, id, options) : await unfreezeService(session, options));
    for (const stop of (await getGateControls(session).read()).stops)
      screen.err(
        `Still in force: ${describeStop(stop)}. To lift this: ${formatCliCommand(formatLiftCommand(stop), home)}`,
      );
    for (const { subject, desk } of all ? await readDispatchersWithHolds(session.client) : [])
      if (desk.frozen)
        screen.err(
          `${subject} is still frozen by ${desk.frozen.by}. To lift this: ${formatCliCommand(`service unfreeze --service ${subject}`, home)}`,
        );
    return EXIT.ok;
  });

const sign = (options: SpeakerOptions, run: string) =>
  signUserMessage(options, { purpose: 'unfreeze', run, fields: { expiresAt: getShortExpiry(Date.now()) } });

async function liftStop(session: InstanceSession, id: string, options: SpeakerOptions): Promise<string> {
  const gate = getGateControls(session);
  const stop = findStop((await gate.read()).stops, id);
  if (!stop) return 'nothing to lift: no such stop is in force';
  await gate.lift({ stop: id, request: await sign(options, getStopSigningId(stop)) });
  return `lifted: ${describeStop(stop)}`;
}

async function unfreezeService(session: InstanceSession, options: UnfreezeOptions): Promise<string> {
  const { subject } = await chooseService(session, options);
  const controls = getSubjectControls(session.client, subject);
  const { frozen } = await controls.read();
  if (frozen) await controls.unfreeze(await sign(options, getFreezeId(subject, frozen)));
  const isAllFrozen = findStop((await getGateControls(session).read()).stops, 'freeze');
  return `${subject} unfrozen${isAllFrozen ? ', but all services are frozen' : ': repairs are allowed again'}`;
}
