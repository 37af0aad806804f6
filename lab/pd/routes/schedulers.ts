import { handleGetChecker } from '../answers/checkers.js';
import { handleGetDiagnostic } from '../answers/diagnostic.js';
import { handleGetOperator, handleGetOperatorRecords, handleGetOperators } from '../answers/operators.js';
import { handleGetSchedulerConfig } from '../answers/scheduler-config.js';
import { handleGetSchedulers } from '../answers/schedulers.js';
import { addOperator, removeOperator, removeOperators } from '../changes/operators.js';
import { configureScheduler, removeFromScheduler } from '../changes/scheduler-config.js';
import { addScheduler, pauseChecker, pauseScheduler, removeScheduler } from '../changes/schedulers.js';
import { clusterRoute, clusterWriteRoute, type Route, V1 } from '../route.js';

/** Routes for schedulers, checkers and operators. */
export const SCHEDULER_ROUTES: readonly Route[] = [
  clusterRoute(`${V1}/schedulers`, (view, ask) => handleGetSchedulers(view, ask.query)),
  clusterWriteRoute('POST', `${V1}/schedulers`, (view, ask) => addScheduler(view, ask)),
  clusterWriteRoute('POST', `${V1}/schedulers/([^/]+)`, (view, ask, [name = '']) => pauseScheduler(view, name, ask)),
  clusterWriteRoute('DELETE', `${V1}/schedulers/([^/]+)`, (view, _ask, [name = '']) => removeScheduler(view, name)),
  clusterWriteRoute('POST', `${V1}/checker/([^/]+)`, (_view, ask, [name = '']) => pauseChecker(name, ask)),
  clusterRoute(`${V1}/schedulers/diagnostic/([^/]+)`, (view, _ask, [name = '']) => handleGetDiagnostic(view, name)),
  clusterRoute(`${V1}/scheduler-config/([^/]+)/list`, (view, _ask, [name = '']) =>
    handleGetSchedulerConfig(view, name),
  ),
  clusterWriteRoute('POST', `${V1}/scheduler-config/([^/]+)/config`, (view, ask, [name = '']) =>
    configureScheduler(view, name, ask),
  ),
  clusterWriteRoute('DELETE', `${V1}/scheduler-config/([^/]+)/delete/([^/]+)`, (view, _ask, [name = '', store = '']) =>
    removeFromScheduler(view, name, store),
  ),
  clusterRoute(`${V1}/checker/([^/]+)`, (view, _ask, [name = '']) => handleGetChecker(view, name)),
  clusterRoute(`${V1}/operators`, (view, ask) => handleGetOperators(view, ask.query)),
  clusterWriteRoute('POST', `${V1}/operators`, (view, ask) => addOperator(view, ask)),
  clusterWriteRoute('DELETE', `${V1}/operators`, (view) => removeOperators(view)),
  clusterWriteRoute('DELETE', `${V1}/operators/([^/]+)`, (view, _ask, [id = '']) => removeOperator(view, id)),
  clusterRoute(`${V1}/operators/records`, (view, ask) => handleGetOperatorRecords(view, ask.query)),
  clusterRoute(`${V1}/operators/([^/]+)`, (view, _ask, [id = '']) => handleGetOperator(view, id)),
];
