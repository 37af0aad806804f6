import { Agent, get } from 'node:http';
import type { Member } from './members.js';

export interface PingerOptions {
  readonly self: Member;
  /** Returns the current group members. */
  readonly members: () => readonly Member[];
  /** Ping timeout. PD allows each member 3 s, so one frozen member delays `/health` by that long. */
  readonly withinMs: number;
}

/** Creates a function that pings all members concurrently and returns the names of those that respond. */
export function createPinger({ self, members, withinMs }: PingerOptions): () => Promise<ReadonlySet<string>> {
  const agent = new Agent({ keepAlive: true, maxSockets: 4 });
  return async () => {
    const others = members().filter(({ name }) => name !== self.name);
    const answers = await Promise.all(others.map((member) => ping(member, { agent, withinMs })));
    return new Set([self.name, ...others.filter((_, index) => answers[index]).map(({ name }) => name)]);
  };
}

function ping({ clientUrl }: Member, { agent, withinMs }: { agent: Agent; withinMs: number }): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get(`${clientUrl}/pd/api/v1/ping`, { agent, signal: AbortSignal.timeout(withinMs) }, (response) => {
      response.resume();
      resolve(response.statusCode === 200);
    });
    request.on('error', () => resolve(false));
  });
}
