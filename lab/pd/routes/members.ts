import { removeMemberById, removeMemberByName, setMember } from '../changes/members.js';
import { handleGetConfig } from '../responses/config.js';
import { handleGetHealth, handleGetLeader, handleGetMembers } from '../responses/members.js';
import { handleGetMetrics } from '../responses/metrics.js';
import {
  DASHBOARD,
  ETCD_HEALTHY,
  ETCD_OK,
  handleGetEtcdVersion,
  handleGetReady,
  handleGetStatus,
  handleGetVersion,
} from '../responses/node.js';
import { empty } from '../responses/response.js';
import { leaderRoute, leaderWriteRoute, localRoute, type Route, V1, V2 } from '../route.js';

/** Routes for PD members, and the etcd routes served on the same port. */
export const MEMBER_ROUTES: readonly Route[] = [
  localRoute(`${V1}/status`, (view) => handleGetStatus(view)),
  localRoute(`${V1}/version`, () => handleGetVersion()),
  localRoute(`${V1}/ping`, () => empty()),
  { ...localRoute(`${V1}/health`, (view) => handleGetHealth(view)), need: 'pings' },
  { ...localRoute(`${V1}/config`, (view) => handleGetConfig(view)), scope: 'config' },
  localRoute(`${V2}/ready`, (view, request) => handleGetReady(view, { verbose: request.query.has('verbose') })),
  { ...localRoute('/metrics', (view) => handleGetMetrics(view)), need: 'pings' },
  { ...localRoute('/health', () => ETCD_HEALTHY), need: 'raft-health' },
  { ...localRoute('/readyz', () => ETCD_OK), need: 'raft-read' },
  localRoute('/livez', () => ETCD_OK),
  localRoute('/version', () => handleGetEtcdVersion()),
  localRoute('/dashboard/', () => DASHBOARD),

  { ...leaderRoute('/pd/health', (view) => handleGetHealth(view)), need: 'pings' },
  leaderRoute('/pd/ping', () => empty()),
  { ...leaderRoute(`${V1}/members`, (view) => handleGetMembers(view)), need: 'read' },
  leaderRoute(`${V1}/leader`, (view) => handleGetLeader(view)),
  { ...leaderWriteRoute('POST', `${V1}/leader/resign`, () => empty()), need: 'transfer' },
  { ...leaderWriteRoute('POST', `${V1}/leader/transfer/([^/]+)`, () => empty()), need: 'transfer' },
  leaderWriteRoute('POST', `${V1}/members/name/([^/]+)`, (view, request, [name = '']) =>
    setMember(view, name, request),
  ),
  leaderWriteRoute('DELETE', `${V1}/members/name/([^/]+)`, (view, _request, [name = '']) =>
    removeMemberByName(view, name),
  ),
  leaderWriteRoute('DELETE', `${V1}/members/id/([^/]+)`, (view, _request, [id = '']) => removeMemberById(view, id)),
];
