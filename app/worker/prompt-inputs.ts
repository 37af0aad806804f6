import type { PromptInputs } from '../../src/domain/ticket/ticket.js';
import type { Subject } from '../../src/subject/protocol.js';
import { inferSubjectType } from '../../subjects/registry.js';

export interface Deployment {
  readonly subject: Subject<unknown>;
  readonly hosts: readonly string[];
  /** The kind of service, such as `redis`. */
  readonly type: string;
}

/** Collects what a deployment adds to the prompt, so that a ticket can be replayed without its medic.yaml. */
export async function capturePromptInputs({ subject, hosts, type }: Deployment): Promise<PromptInputs> {
  const { promptContext: builtIn } = await inferSubjectType(type).describe();
  return {
    hosts,
    hostQueries: subject.exampleHostCommands?.() ?? [],
    tools: subject.tools ?? [],
    playbooks: (subject.playbooks ?? []).map(({ name, cures }) => ({ name, cures })),
    extraContext: subject.promptContext.replace(builtIn, ''),
  };
}
