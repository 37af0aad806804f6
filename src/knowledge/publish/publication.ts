import { MedicError } from '../../domain/errors.js';

export const createPublishError = (message: string): MedicError =>
  new MedicError('MEDIC_KNOWLEDGE_UNPUBLISHED', message);

/** A post-mortem that a user wants to publish. */
export interface Publication {
  readonly title: string;
  /** Markdown without front matter. */
  readonly body: string;
  /** The user who requested publication. */
  readonly by: string;
}

/** The location of the published document, with a note for the user. */
export interface PublishResult {
  readonly where: string;
  readonly note: string;
}
