import { setTimeout as pause } from 'node:timers/promises';
import { type Connection, isGrpcServiceError } from '@temporalio/client';
import proto from '@temporalio/proto';
import { MedicError } from '../../src/domain/errors.js';
import { NEEDS_ATTRIBUTE, SEARCH_ATTRIBUTES } from '../../workflows/contract.js';
import { hasNeedsAttribute } from '../client/needs-attribute.js';

const { IndexedValueType } = proto.temporal.api.enums.v1;
const KEYWORD = IndexedValueType.INDEXED_VALUE_TYPE_KEYWORD;
const VISIBILITY_TIMEOUT_MS = 10_000;
const POLL_MS = 100;
/** gRPC status code. */
const INVALID_ARGUMENT = 3;

export interface AttributeTarget {
  readonly connection: Pick<Connection, 'operatorService' | 'workflowService'>;
  readonly namespace: string;
}

/**
 * Registers Medic's missing search attributes, if permitted, and checks the types of the existing ones. Call this
 * before any worker starts, because a workflow that sets an unknown attribute hangs forever. Types must be checked
 * explicitly: if an attribute already exists with another type, registering it again succeeds but leaves the old type
 * in place.
 *
 * @throws MedicError `MEDIC_TEMPORAL_SEARCH_ATTRIBUTE` if an attribute has the wrong type, or is missing and cannot be
 *   created.
 */
export async function ensureSearchAttributes(target: AttributeTarget): Promise<void> {
  await ensureRequiredAttributes(target);
  await tryAddNeedsAttribute(target);
}

/** Tickets work without it, so server errors such as a missing permission or an attribute limit are ignored. */
async function tryAddNeedsAttribute({ connection, namespace }: AttributeTarget): Promise<void> {
  if (await hasNeedsAttribute({ connection, namespace })) return;
  await connection.operatorService
    .addSearchAttributes({ namespace, searchAttributes: { [NEEDS_ATTRIBUTE]: KEYWORD } })
    .catch((error: unknown) => {
      if (!isGrpcServiceError(error)) throw error;
    });
}

async function ensureRequiredAttributes(target: AttributeTarget): Promise<void> {
  const missing = await listMissingAttributes(target);
  if (missing.length === 0) return;
  const searchAttributes = Object.fromEntries(missing.map((name) => [name, KEYWORD]));
  const { namespace, connection } = target;
  try {
    await connection.operatorService.addSearchAttributes({ namespace, searchAttributes });
  } catch (error) {
    if (!isGrpcServiceError(error)) throw error;
    const why = `Medic could not create the attributes (${error.details})`;
    throw missingAttributesError(missing, namespace, why);
  }
  await waitUntilVisible(target);
}

async function waitUntilVisible(target: AttributeTarget): Promise<void> {
  const deadlineMs = Date.now() + VISIBILITY_TIMEOUT_MS;
  for (;;) {
    const missing = await listMissingAttributes(target);
    if (missing.length === 0) return;
    const why = `Medic created the attributes, but they did not appear within ${VISIBILITY_TIMEOUT_MS / 1000} s`;
    if (Date.now() > deadlineMs) throw missingAttributesError(missing, target.namespace, why);
    await pause(POLL_MS);
  }
}

/** Returns the attributes that are not registered. Throws if one is registered with a type other than Keyword. */
async function listMissingAttributes(target: AttributeTarget): Promise<string[]> {
  const { connection, namespace } = target;
  const types = await connection.operatorService.listSearchAttributes({ namespace }).then(
    ({ customAttributes }) => customAttributes,
    (error: unknown) => {
      if (isGrpcServiceError(error)) return null;
      throw error;
    },
  );
  if (types === null) return findMissingByQuery(target);
  for (const name of SEARCH_ATTRIBUTES) {
    const type = types[name];
    if (type !== undefined && type !== KEYWORD) throw wrongTypeError(name, type, namespace);
  }
  return SEARCH_ATTRIBUTES.filter((name) => types[name] === undefined);
}

/**
 * Finds missing search attributes by running a query on each, which needs no special permissions. The server rejects
 * the query if the attribute is missing or has the wrong type. This avoids Temporal's operator API, which is not
 * available in Temporal Cloud or to ordinary users of other clusters.
 */
async function findMissingByQuery({ connection, namespace }: AttributeTarget): Promise<string[]> {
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

function wrongTypeError(name: string, type: number, namespace: string): MedicError {
  const found = (IndexedValueType[type] ?? String(type)).replace('INDEXED_VALUE_TYPE_', '').toLowerCase();
  return new MedicError(
    'MEDIC_TEMPORAL_SEARCH_ATTRIBUTE',
    `search attribute ${name} in namespace ${namespace} has type ${found}, expected keyword`,
  );
}

function missingAttributesError(missing: readonly string[], namespace: string, why: string): MedicError {
  const names = missing.map((name) => `--name ${name} --type Keyword`).join(' ');
  const pairs = missing.map((name) => `--search-attribute ${name}=Keyword`).join(' ');
  return new MedicError(
    'MEDIC_TEMPORAL_SEARCH_ATTRIBUTE',
    `namespace ${namespace} is missing the keyword search attributes ${missing.join(', ')}; ${why}`,
    `Ask a Temporal administrator to run \`temporal operator search-attribute create --namespace ${namespace} ${names}\`, or in Temporal Cloud \`tcld namespace search-attributes add --namespace ${namespace} ${pairs}\`.`,
  );
}
