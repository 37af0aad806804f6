import { setConfig, setSection } from '../changes/config.js';
import { removeRule, setRule } from '../changes/rules.js';
import {
  handleGetClusterVersion,
  handleGetDefaultConfig,
  handleGetLabelProperty,
  handleGetReplicationConfig,
  handleGetReplicationModeConfig,
  handleGetScheduleConfig,
  handleGetServerConfig,
} from '../responses/config.js';
import {
  handleGetGroupRules,
  handleGetPlacementGroup,
  handleGetPlacementGroups,
  handleGetRegionLabelRules,
  handleGetRegionRuleDetail,
  handleGetRegionRules,
  handleGetRule,
  handleGetRuleGroup,
  handleGetRuleGroups,
  handleGetRules,
} from '../responses/rules.js';
import { clusterRoute, clusterWriteRoute, leaderRoute, leaderWriteRoute, type Route, V1 } from '../route.js';

const CONFIG = `${V1}/config`;

/** Routes for settings and placement rules. */
export const CONFIG_ROUTES: readonly Route[] = [
  leaderRoute(`${CONFIG}/schedule`, (view) => handleGetScheduleConfig(view)),
  leaderRoute(`${CONFIG}/replicate`, (view) => handleGetReplicationConfig(view)),
  leaderWriteRoute('POST', CONFIG, (view, request) => setConfig(view, request)),
  leaderWriteRoute('POST', `${CONFIG}/schedule`, (view, request) => setSection(view, 'schedule', request)),
  leaderWriteRoute('POST', `${CONFIG}/replicate`, (view, request) => setSection(view, 'replication', request)),
  leaderRoute(`${CONFIG}/pd-server`, (view) => handleGetServerConfig(view)),
  leaderRoute(`${CONFIG}/replication-mode`, () => handleGetReplicationModeConfig()),
  leaderRoute(`${CONFIG}/cluster-version`, (view) => handleGetClusterVersion(view)),
  leaderRoute(`${CONFIG}/label-property`, () => handleGetLabelProperty()),
  leaderRoute(`${CONFIG}/default`, (view) => handleGetDefaultConfig(view)),

  clusterRoute(`${CONFIG}/rules`, (view) => handleGetRules(view)),
  clusterRoute(`${CONFIG}/rules/group/([^/]+)`, (view, _request, [group = '']) => handleGetGroupRules(view, group)),
  clusterRoute(`${CONFIG}/rules/region/([^/]+)`, (view, _request, [id = '']) => handleGetRegionRules(view, id)),
  clusterRoute(`${CONFIG}/rules/region/([^/]+)/detail`, (view, _request, [id = '']) =>
    handleGetRegionRuleDetail(view, id),
  ),
  clusterRoute(`${CONFIG}/rule/([^/]+)/([^/]+)`, (view, _request, [group = '', id = '']) =>
    handleGetRule(view, { group, id }),
  ),
  clusterWriteRoute('POST', `${CONFIG}/rule`, (view, request) => setRule(view, request)),
  clusterWriteRoute('DELETE', `${CONFIG}/rule/([^/]+)/([^/]+)`, (_view, _request, [group = '', id = '']) =>
    removeRule({ group, id }),
  ),
  clusterRoute(`${CONFIG}/rule_groups`, () => handleGetRuleGroups()),
  clusterRoute(`${CONFIG}/rule_group/([^/]+)`, (_view, _request, [group = '']) => handleGetRuleGroup(group)),
  clusterRoute(`${CONFIG}/placement-rule`, (view) => handleGetPlacementGroups(view)),
  clusterRoute(`${CONFIG}/placement-rule/([^/]+)`, (view, _request, [group = '']) =>
    handleGetPlacementGroup(view, group),
  ),
  clusterRoute(`${CONFIG}/region-label/rules`, () => handleGetRegionLabelRules()),
];
