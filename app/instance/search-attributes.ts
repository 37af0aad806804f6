import { setTimeout as pause } from 'node:timers/promises';
import { type Connection, isGrpcServiceError } from '@temporalio/client';
import proto from '@temporalio/proto';
import { MedicError } from '../../src/domain/errors.js';
import { SEARCH_ATTRIBUTES } from '../../workflows/contract.js';

const { IndexedValueType } = proto.temporal.api.enums.v1;
const KEYWORD = IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD;
const VISIBLE_WITHIN_MS = 10_000;
const POLL_MS = 100;
/** Status codes of gRPC. */
const INVALID_ARGUMENT = 3;

/** Where the attributes have to be. */
export interface AttributePlace {
  readonly connection: Pick<Connection, 'operatorService' | 'workflowService'>;
  readonly namespace: string;
}

/**
 * Registers Medic's search attributes where they are missing and one may, and compares the types of those that are there. To be
 * called before any worker starts: a workflow that sets an unknown attribute hangs for ever, and the server answers OK to
 * registering one under a second type, without changing it.
 *
 * @throws MedicError `MEDIC_TEMPORAL_SEARCH_ATTRIBUTE` if one has another type, or is missing and cannot be made
 */
export async function ensureSearchAttributes(place: AttributePlace): Promise<void> {
  const missing = await missingOf(place);
  if (missing.length === 0) return;
  const searchAttributes = Object.fromEntries(missing.map((name) => [name, KEYWORD]));
  const { namespace, connection } = place;
  try {
    await connection.operatorService.addSearchAttributes({ namespace, searchAttributes });
  } catch (error) {
    if (!isGrpcServiceError(error)) throw error;
    throw notThere({ missing, namespace, why: `and they cannot be made from here (${error.details})` });
  }
  await untilVisible(place);
}

async function untilVisible(place: AttributePlace): Promise<void> {
  const deadlineMs = Date.now() + VISIBLE_WITHIN_MS;
  for (;;) {
    const missing = await missingOf(place);
    if (missing.length === 0) return;
    const why = `${VISIBLE_WITHIN_MS / 1000} s after they were registered`;
    if (Date.now() > deadlineMs) throw notThere({ missing, namespace: place.namespace, why });
    await pause(POLL_MS);
  }
}

/** Names that are not registered. Throws for one that is, under another type than Keyword. */
async function missingOf(place: AttributePlace): Promise<string[]> {
  const { connection, namespace } = place;
  const types = await connection.operatorService.listSearchAttributes({ namespace }).then(
    ({ customAttributes }) => customAttributes,
    (error: unknown) => {
      if (isGrpcServiceError(error)) return null;
      throw error;
    },
  );
  if (types === null) return missingByQuery(place);
  for (const name of SEARCH_ATTRIBUTES) {
    const type = types[name];
    if (type !== undefined && type !== KEYWORD) throw otherType({ name, type, namespace });
  }
  return SEARCH_ATTRIBUTES.filter((name) => types[name] === undefined);
}

/**
 * The same by questions that every login may ask. The operator's part of the API is closed in Temporal Cloud, and to ordinary
 * logins of other clusters. A query by an attribute that is not there, or of another type, is refused.
 */
async function missingByQuery({ connection, namespace }: AttributePlace): Promise<string[]> {
  const missing: string[] = [];
  for (const name of SEARCH_ATTRIBUTES)
    try {
      await connection.workflowService.countWorkflowExecutions({ namespace, query: `${name} = 'none'` });
    } catch (error) {
      if (!isGrpcServiceError(error) || error.code !== INVALID_ARGUMENT) throw error;
      missing.push(name);
    }
  return missing;
}

function otherType({ name, type, namespace }: { name: string; type: number; namespace: string }): MedicError {
  const found = (IndexedValueType[type] ?? String(type)).replace('INDEXED_VALUE_TYPE_', '').toLowerCase();
  return new MedicError(
    'MEDIC_TEMPORAL_SEARCH_ATTRIBUTE',
    `search attribute ${name} of namespace ${namespace} is of type ${found}, not keyword`,
  );
}

interface Missing {
  readonly missing: readonly string[];
  readonly namespace: string;
  readonly why: string;
}

function notThere({ missing, namespace, why }: Missing): MedicError {
  const names = missing.map((name) => `--name ${name} --type Keyword`).join(' ');
  const pairs = missing.map((name) => `--search-attribute ${name}=Keyword`).join(' ');
  return new MedicError(
    'MEDIC_TEMPORAL_SEARCH_ATTRIBUTE',
    `namespace ${namespace} has no search attributes ${missing.join(', ')} of type keyword, ${why}`,
    `Somebody who may makes them: \`temporal operator search-attribute create --namespace ${namespace} ${names}\`; in Temporal Cloud \`tcld namespace search-attributes add --namespace ${namespace} ${pairs}\`.`,
  );
}
