import { MedicError } from '../../domain/errors.js';

export const createPublishError = (message: string): MedicError =>
  new MedicError('MEDIC_KNOWLEDGE_UNPUBLISHED', message);

export interface Publication {
  readonly title: string;
  /** Markdown without front matter. */
  readonly body: string;
  readonly by: string;
}

export interface PublishResult {
  readonly where: string;
  readonly note: string;
}
