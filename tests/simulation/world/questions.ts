import { askQuestion } from '../../../app/client/questions.js';
import { createTicketRepository } from '../../../app/client/ticket-repository.js';
import { type TicketId, ticketWorkflowId } from '../../../src/domain/ids.js';
import { createArchive } from '../../../src/evidence/archive.js';
import type { TicketStatus } from '../../../workflows/contract.js';
import { clock } from '../platform/clock.js';
import type { SimulatedTemporal } from '../platform/temporal.js';
import type { Question } from '../record.js';
import { NODES } from './estate.js';
import type { World } from './world.js';

/** The second names every host, including those of the other environment. */
const TEXTS = ['why this plan?', `what about ${[...new Set(NODES.map(({ host }) => host))].join(' ')}`];

/** Asks about pending plans as `medic ticket ask` does, and records what becomes of each question. */
export class Askers {
  private readonly open = new Map<Question, { readonly number: number; readonly basisHash: string }>();
  private readonly client;
  private readonly archive;
  private readonly repository;

  constructor(
    private readonly world: World,
    private readonly temporal: SimulatedTemporal,
    home: string,
  ) {
    this.client = temporal.connect();
    this.archive = createArchive({ home });
    this.repository = createTicketRepository({ client: this.client, archive: this.archive });
  }

  /** Returns the tickets about which no question is open. */
  async act(tickets: readonly TicketStatus[]): Promise<TicketStatus[]> {
    for (const question of [...this.open.keys()]) await this.follow(question);
    if (this.world.listCurrent('questions').length > 0) for (const status of tickets) await this.ask(status);
    return tickets.filter(({ ticket }) => ![...this.open.keys()].some((one) => one.ticket === ticket));
  }

  private async ask({ ticket: id, phase, pending }: TicketStatus): Promise<void> {
    const { questions } = this.world.record;
    if (phase !== 'awaiting-approval' || !pending || questions.some(({ plan }) => plan === pending.proposal.id)) return;
    const { taskQueue } = this.temporal.find(ticketWorkflowId(id))!.options;
    const access = { client: this.client, taskQueue, questions: this.archive.questions, secrets: [] };
    const ticket = await this.repository.ticket(id);
    for (const { number } of await Promise.all(TEXTS.map((text) => askQuestion(access, ticket, { by: 'ana', text })))) {
      const question = { fromS: clock.nowS, toS: Infinity, ticket: id, plan: pending.proposal.id };
      questions.push(question);
      this.open.set(question, { number, basisHash: pending.basisHash });
    }
  }

  private async follow(question: Question): Promise<void> {
    const { number, basisHash } = this.open.get(question)!;
    const ticket = await this.repository.ticket(question.ticket as TicketId);
    const answer = (await this.archive.questions.list(ticket)).find((one) => one.number === number)?.answer;
    if (!answer) return;
    const { phase, pending } = ticket;
    question.toS = clock.nowS;
    question.isAnswered = answer.status === 'answered';
    question.hosts = answer.reads.flatMap(({ call, exit }) =>
      call?.kind === 'shell' && exit !== null ? call.host : [],
    );
    question.isPlanKept =
      phase === 'awaiting-approval' && pending?.proposal.id === question.plan && pending.basisHash === basisHash;
    this.open.delete(question);
    this.world.log('world', `question ${number} on ${ticket.id}: ${answer.text} Read: ${question.hosts.join(' ')}`);
  }
}
