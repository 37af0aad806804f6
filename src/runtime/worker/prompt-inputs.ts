import { typeOfSubject } from '../../../subjects/list.js';
import type { Subject } from '../../../subjects/protocol.js';
import type { PromptInputs } from '../../domain/ticket.js';

export interface Deployment {
  readonly subject: Subject<unknown>;
  readonly hosts: readonly string[];
  /** The kind of service, such as `redis`. */
  readonly type: string;
}

/** Collects what a deployment adds to the prompt, so that a ticket can be replayed without its medic.yaml. */
export async function capturePromptInputs({ subject, hosts, type }: Deployment): Promise<PromptInputs> {
  const { promptContext: builtIn } = await typeOfSubject(type).knowledge();
  return {
    hosts,
    hostQueries: subject.hostLooks?.() ?? [],
    tools: subject.tools ?? [],
    playbooks: (subject.playbooks ?? []).map(({ name, cures }) => ({ name, cures })),
    extraContext: subject.promptContext.replace(builtIn, ''),
  };
}
