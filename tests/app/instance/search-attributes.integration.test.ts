import { describe, expect, it } from '@jest/globals';
import { msNumberToTs } from '@temporalio/common/lib/time.js';
import proto from '@temporalio/proto';
import { ensureSearchAttributes } from '../../../app/instance/search-attributes.js';
import { SEARCH_ATTRIBUTES } from '../../../workflows/contract.js';
import { withTemporalServer } from '../../support/temporal-server.js';
import { until } from '../../support/until.js';

const { INDEXED_VALUE_TYPE_INT, INDEXED_VALUE_TYPE_KEYWORD } = proto.temporal.api.enums.v1.IndexedValueType;
const server = withTemporalServer();

describe('the search attributes', () => {
  it('exist on a server that Medic started', async () => {
    expect(await getAttributeTypes('default')).toEqual(SEARCH_ATTRIBUTES.map(() => INDEXED_VALUE_TYPE_KEYWORD));
    await ensureSearchAttributes({ connection: server.connected.connection, namespace: 'default' });
  });

  it('are registered where they are missing', async () => {
    const namespace = await newNamespace('without');
    expect(await getAttributeTypes(namespace)).toEqual(SEARCH_ATTRIBUTES.map(() => undefined));
    await ensureSearchAttributes({ connection: server.connected.connection, namespace });
    expect(await getAttributeTypes(namespace)).toEqual(SEARCH_ATTRIBUTES.map(() => INDEXED_VALUE_TYPE_KEYWORD));
  });

  it('cause an error that names the attribute if one has the wrong type', async () => {
    const namespace = await newNamespace('otherwise');
    const { operatorService } = server.connected.connection;
    await operatorService.addSearchAttributes({ namespace, searchAttributes: { MedicCause: INDEXED_VALUE_TYPE_INT } });
    const ensured = ensureSearchAttributes({ connection: server.connected.connection, namespace });
    await expect(ensured).rejects.toMatchObject({
      code: 'MEDIC_TEMPORAL_SEARCH_ATTRIBUTE',
      message: 'search attribute MedicCause in namespace otherwise has type int, expected keyword',
    });
    expect((await getAttributeTypes(namespace)).filter((type) => type !== undefined)).toEqual([INDEXED_VALUE_TYPE_INT]);
  });
});

describe('setup when the operator API is denied, as in Temporal Cloud', () => {
  const refuse = async () => {
    throw Object.assign(new Error('denied'), { code: 7, details: 'Request unauthorized.', metadata: {} });
  };
  const closed = (namespace: string) => ({
    namespace,
    connection: {
      workflowService: server.connected.connection.workflowService,
      operatorService: { listSearchAttributes: refuse, addSearchAttributes: refuse },
    } as unknown as Parameters<typeof ensureSearchAttributes>[0]['connection'],
  });

  it('detects the search attributes through queries', async () => {
    await ensureSearchAttributes(closed('default'));
  });

  it('reports missing search attributes, with the command that creates them', async () => {
    const namespace = await newNamespace('closed');
    await expect(ensureSearchAttributes(closed(namespace))).rejects.toMatchObject({
      code: 'MEDIC_TEMPORAL_SEARCH_ATTRIBUTE',
      message: expect.stringContaining(
        'keyword search attributes MedicPhase, MedicSubject, MedicSeverity, MedicCause, MedicTarget;',
      ),
      next: expect.stringContaining('--search-attribute MedicPhase=Keyword'),
    });
  });
});

async function getAttributeTypes(namespace: string) {
  const { customAttributes } = await server.connected.connection.operatorService.listSearchAttributes({ namespace });
  return SEARCH_ATTRIBUTES.map((name) => customAttributes?.[name]);
}

/** Registers a namespace and waits until it is usable. The server's components learn of it one at a time. */
async function newNamespace(namespace: string): Promise<string> {
  const { workflowService } = server.connected.connection;
  await workflowService.registerNamespace({ namespace, workflowExecutionRetentionPeriod: msNumberToTs(86_400_000) });
  const known = () =>
    getAttributeTypes(namespace).then(
      () => true,
      () => undefined,
    );
  await until(`namespace ${namespace} is known`, known);
  return namespace;
}
