import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { Target } from '../../src/domain/ids.js';
import type { Operations, SettingAccess } from '../../src/subject/operations.js';
import { buildPdMutation } from './services.js';
import { findStore } from './state/lookup.js';
import type { TikvState } from './state.js';

const buildStoreCall = (node: Target, method: HttpCall['method'], path: string): HttpCall => ({
  kind: 'http',
  api: 'tikv-status',
  node,
  method,
  path,
});

/**
 * The TiKV and PD API requests with which a repair plan can change a runtime setting or make an administrative call.
 */
export const TIKV_CHANGES: Pick<Operations<TikvState>, 'getSettingAccess' | 'adminCalls'> = {
  getSettingAccess(state, target, name) {
    if (/^(security|cluster-version|pd-server\.key-type)/.test(name))
      return { refusal: `a change of ${name} cannot be rolled back safely` };
    return findStore(state, target) ? buildStoreAccess(target, name) : buildPdAccess(name);
  },
  adminCalls: [
    {
      name: 'resume-grpc',
      description: "Resumes a store's gRPC server after it was paused through the status port.",
      roles: ['store'],
      call: (node) => buildStoreCall(node, 'PUT', '/resume_grpc'),
      inverse: { description: 'pause the gRPC server', call: (node) => buildStoreCall(node, 'PUT', '/pause_grpc') },
    },
  ],
};

const buildStoreAccess = (node: Target, name: string): SettingAccess => ({
  read: buildStoreCall(node, 'GET', '/config'),
  parse: (body) => findSetting(body, name),
  write: (value) => ({ ...buildStoreCall(node, 'POST', '/config'), body: JSON.stringify({ [name]: value }) }),
});

/**
 * Builds the calls that read and write one PD setting, which applies to the whole cluster. PD expects numeric values as
 * JSON numbers, and all other values as strings.
 */
const buildPdAccess = (name: string): SettingAccess => ({
  read: { kind: 'http', api: 'pd', method: 'GET', path: '/pd/api/v1/config' },
  parse: (body) => findSetting(body, name),
  write(value, prior) {
    const isNumber = [value, prior].every((text) => /^-?\d+(\.\d+)?$/.test(text));
    return buildPdMutation('POST', '/config', JSON.stringify({ [name]: isNumber ? Number(value) : value }));
  },
});

/** Finds the value of a scalar setting by its dotted name. */
function findSetting(body: string, name: string): string | null {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch {
    return null;
  }
  for (const part of name.split('.'))
    value = typeof value === 'object' && value !== null ? (value as Record<string, unknown>)[part] : undefined;
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean' ? String(value) : null;
}
