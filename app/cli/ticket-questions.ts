import { resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import {
  describeQuestion,
  formatAnswer,
  formatQuestionCost,
  type QuestionView,
} from '../../src/domain/render/questions.js';
import { isClosed } from '../../src/domain/ticket/phases.js';
import { toHintText } from '../../src/domain/ticket/question.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { listEnvSecrets } from '../../src/evidence/own-secrets.js';
import { openQuestions } from '../../src/evidence/questions.js';
import { askQuestion, waitForAnswer } from '../client/questions.js';
import { getAuthorName } from './author.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { formatCliCommand } from './format-command.js';
import { hint } from './messages.js';
import { printSection } from './paragraph.js';
import { printJson, type Screen } from './screen.js';
import { withLiveSession, withSession } from './session.js';

const openHomeQuestions = (home: string) => openQuestions(openHomeStore(resolve(home)));

/** Implements `medic ticket ask`. Without a question, it lists the earlier ones. */
export function askTicket(name: string, text: string | undefined, options: CliOptions, screen: Screen) {
  const { home, json } = options;
  if (text === undefined) return listQuestions(name, options, screen);
  return withLiveSession(home, async ({ client, taskQueue, repository }) => {
    const id = await repository.resolve(name);
    const questions = openHomeQuestions(home);
    const access = { client, taskQueue, questions, secrets: listEnvSecrets(process.env) };
    const asked = await askQuestion(access, await repository.ticket(id), { by: getAuthorName(options.by), text });
    if (screen.errColumns !== null) screen.err('Medic is working on the answer. Ctrl-C only stops waiting for it.');
    await waitForAnswer(client, asked);
    const ticket = await repository.ticket(id);
    const stored = (await questions.list(ticket)).find(({ number }) => number === asked.number);
    const view = describeQuestion(ticket, stored ?? { ...asked, answer: null });
    const isAnswered = view.status === 'answered' || view.status === 'unknown';
    if (json) printJson(screen, 'question', { ticket: id, ...view });
    else printAnswer(view, screen);
    if (!json && isAnswered) printFooter(ticket, view, home, screen);
    return isAnswered ? EXIT.ok : EXIT.failure;
  });
}

const listQuestions = (name: string, { home, json }: CliOptions, screen: Screen) =>
  withSession({ home, screen }, async ({ repository }) => {
    const ticket = await repository.ticket(await repository.resolve(name));
    const views = (await openHomeQuestions(home).list(ticket)).map((one) => describeQuestion(ticket, one));
    if (json) printJson(screen, 'questions', views);
    else if (views.length === 0) screen.err(`no one has asked about ${ticket.id} yet`);
    for (const [at, view] of json ? [] : views.entries()) {
      if (at > 0) screen.out('');
      printSection(screen, `Q${view.number}`, [`${view.by}: ${view.question}`]);
      printAnswer(view, screen);
    }
    return EXIT.ok;
  });

/** Every line of the answer is indented, so that none can pass for one of Medic's own. */
function printAnswer(view: QuestionView, screen: Screen): void {
  printSection(screen, 'Answer', formatAnswer(view).split('\n'));
  printSection(screen, 'Evidence', [...view.evidence.map(({ id, line }) => `${id} ${line}`), ...view.notes]);
}

function printFooter({ id, phase, pending }: Ticket, view: QuestionView, home: string, screen: Screen): void {
  const plan = phase === 'awaiting-approval' && pending ? ` Plan #${pending.proposal.number} waits for approval.` : '';
  screen.out('');
  screen.out(`The question changed nothing, and cost ${formatQuestionCost(view)}.${plan}`);
  if (!isClosed(phase))
    screen.out(`Send it as a hint: ${formatCliCommand(`ticket hint ${id} --question ${view.number}`, home)}`);
}

/** Implements `medic ticket hint`, which takes either a text or the number of a question. */
export async function sendHint(
  name: string,
  text: string | undefined,
  options: CliOptions & { readonly question?: string },
  screen: Screen,
): Promise<number> {
  const { home, question } = options;
  if (question === undefined && text !== undefined) return hint(name, text, options, screen);
  if (text !== undefined || !/^[1-9]\d*$/.test(question ?? ''))
    throw new MedicError('MEDIC_USAGE', 'a hint needs either a text, or --question with the number of a question');
  const questions = await withLiveSession(home, async ({ repository }) =>
    openHomeQuestions(home).list(await repository.ticket(await repository.resolve(name))),
  );
  return hint(name, toHintText(questions, Number(question)), options, screen);
}
