import { addOperator, removeOperator, removeOperators } from '../changes/operators.js';
import { configureScheduler, removeFromScheduler } from '../changes/scheduler-config.js';
import { addScheduler, pauseChecker, pauseScheduler, removeScheduler } from '../changes/schedulers.js';
import { handleGetChecker } from '../responses/checkers.js';
import { handleGetDiagnostic } from '../responses/diagnostic.js';
import { handleGetOperator, handleGetOperatorRecords, handleGetOperators } from '../responses/operators.js';
import { handleGetSchedulerConfig } from '../responses/scheduler-config.js';
import { handleGetSchedulers } from '../responses/schedulers.js';
import { clusterRoute, clusterWriteRoute, type Route, V1 } from '../route.js';

/** Routes for schedulers, checkers and operators. */
export const SCHEDULER_ROUTES: readonly Route[] = [
  clusterRoute(`${V1}/schedulers`, (view, request) => handleGetSchedulers(view, request.query)),
  clusterWriteRoute('POST', `${V1}/schedulers`, (view, request) => addScheduler(view, request)),
  clusterWriteRoute('POST', `${V1}/schedulers/([^/]+)`, (view, request, [name = '']) =>
    pauseScheduler(view, name, request),
  ),
  clusterWriteRoute('DELETE', `${V1}/schedulers/([^/]+)`, (view, _request, [name = '']) => removeScheduler(view, name)),
  clusterWriteRoute('POST', `${V1}/checker/([^/]+)`, (_view, request, [name = '']) => pauseChecker(name, request)),
  clusterRoute(`${V1}/schedulers/diagnostic/([^/]+)`, (view, _request, [name = '']) => handleGetDiagnostic(view, name)),
  clusterRoute(`${V1}/scheduler-config/([^/]+)/list`, (view, _request, [name = '']) =>
    handleGetSchedulerConfig(view, name),
  ),
  clusterWriteRoute('POST', `${V1}/scheduler-config/([^/]+)/config`, (view, request, [name = '']) =>
    configureScheduler(view, name, request),
  ),
  clusterWriteRoute(
    'DELETE',
    `${V1}/scheduler-config/([^/]+)/delete/([^/]+)`,
    (view, _request, [name = '', store = '']) => removeFromScheduler(view, name, store),
  ),
  clusterRoute(`${V1}/checker/([^/]+)`, (view, _request, [name = '']) => handleGetChecker(view, name)),
  clusterRoute(`${V1}/operators`, (view, request) => handleGetOperators(view, request.query)),
  clusterWriteRoute('POST', `${V1}/operators`, (view, request) => addOperator(view, request)),
  clusterWriteRoute('DELETE', `${V1}/operators`, (view) => removeOperators(view)),
  clusterWriteRoute('DELETE', `${V1}/operators/([^/]+)`, (view, _request, [id = '']) => removeOperator(view, id)),
  clusterRoute(`${V1}/operators/records`, (view, request) => handleGetOperatorRecords(view, request.query)),
  clusterRoute(`${V1}/operators/([^/]+)`, (view, _request, [id = '']) => handleGetOperator(view, id)),
];
