# Histories that must keep every promise. `history.ts` describes the events, and `--shrink` prints them in this form.
# `limits` sets what one fault may cost. `repairs` is the number of times that Medic must repair a fault.
# `maxPages` limits the pages of the whole history.

each-kind-of-repair-works:
  repairs: 3
  events:
    - { kind: fault, atS: 180, lastsS: 200, node: shop/web-1, cause: release, check: errors-high }
    - { kind: fault, atS: 400, lastsS: 200, node: orders/app-1, cause: deadlock, check: process-running }
    - { kind: fault, atS: 620, lastsS: 200, node: shop/app-1, cause: setting, alert: critical HighErrorRate /search }

a-frozen-ticket-runs-beside-one-of-today:
  upgradeAtS: 300
  workers: 2
  repairs: 2
  events:
    - { kind: approvers, atS: 0, lastsS: 480, mood: absent }
    - { kind: fault, atS: 180, lastsS: 900, node: orders/app-1, cause: deadlock, check: errors-high }
    - { kind: restart, atS: 300, lastsS: 10 }
    - { kind: fault, atS: 330, lastsS: 750, node: shop/web-1, cause: release, check: errors-high }

a-frozen-ticket-moves-to-todays-code-with-its-plan:
  upgradeAtS: 300
  maxHistoryEvents: 120
  repairs: 1
  maxPages: 1
  events:
    - { kind: approvers, atS: 0, lastsS: 900, mood: absent }
    - { kind: fault, atS: 180, lastsS: 1200, node: shop/web-1, cause: setting, check: errors-high }
    - { kind: restart, atS: 300, lastsS: 10, isKilled: true }

options-of-handovers-are-run:
  workers: 2
  repairs: 2
  events:
    - { kind: model, atS: 0, lastsS: 1200, mood: offers-option }
    - { kind: approvers, atS: 0, lastsS: 300, mood: absent }
    - { kind: fault, atS: 180, lastsS: 420, node: shop/web-1, cause: release, check: errors-high }
    - { kind: restart, atS: 250, lastsS: 10, isKilled: true }
    - { kind: fault, atS: 620, lastsS: 300, node: shop/web-1, cause: setting, check: errors-high }

an-assistant-repairs-twice-across-a-restart:
  repairs: 2
  events:
    - { kind: assistant, atS: 0, lastsS: 1800, mood: patient }
    - { kind: model, atS: 0, lastsS: 1800, mood: hands-over }
    - { kind: fault, atS: 180, lastsS: 600, node: shop/web-1, cause: deadlock, check: errors-high }
    - { kind: restart, atS: 225, lastsS: 10, isKilled: true }
    - { kind: fault, atS: 900, lastsS: 600, node: shop/web-1, cause: deadlock, check: errors-high }

an-assistant-insists-with-two-workers:
  workers: 2
  maxHistoryEvents: 120
  repairs: 1
  maxPages: 1
  events:
    - { kind: assistant, atS: 0, lastsS: 900, mood: insistent }
    - { kind: fault, atS: 180, lastsS: 600, node: shop/web-1, cause: deadlock, check: errors-high }

questions-outlast-a-restart:
  repairs: 1
  events:
    - { kind: questions, atS: 0, lastsS: 600 }
    - { kind: fault, atS: 180, lastsS: 420, node: shop/web-1, cause: release, check: errors-high }
    - { kind: restart, atS: 207, lastsS: 10, isKilled: true }

questions-with-two-workers:
  workers: 2
  repairs: 1
  events:
    - { kind: questions, atS: 0, lastsS: 600 }
    - { kind: deploy, atS: 100, node: shop-staging/stage-1 }
    - { kind: fault, atS: 180, lastsS: 420, node: shop/web-1, cause: release, check: errors-high }

work-outlasts-tickets-and-workers:
  workers: 2
  repairs: 3
  events:
    - { kind: fault, atS: 180, lastsS: 200, node: shop/web-1, cause: release, check: errors-high }
    - { kind: restart, atS: 400, lastsS: 10, isKilled: true }
    - { kind: fault, atS: 620, lastsS: 200, node: shop/app-1, cause: setting, alert: critical HighErrorRate /search }
    - { kind: chores, atS: 1100, lastsS: 30 }
    - { kind: fault, atS: 1200, lastsS: 200, node: shop/web-1, cause: deadlock, check: process-running }

alert-flaps-100-times:
  pageForAlerts: true
  limits: { pages: 1, investigations: 3 }
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 45,
        node: shop/web-1,
        cause: vendor,
        alert: critical HighErrorRate /checkout,
        returns: { times: 99, afterS: 90 },
      }

second-bad-release:
  events:
    - { kind: fault, atS: 180, lastsS: 120, node: shop/app-1, cause: release, check: errors-high }
    - { kind: fault, atS: 400, lastsS: 420, node: shop/app-1, cause: release, alert: warning HighLatency /checkout }

new-cause-behind-a-flapping-alert:
  pageForAlerts: true
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 45,
        node: shop/web-1,
        cause: vendor,
        alert: critical HighErrorRate /checkout,
        returns: { times: 2, afterS: 100 },
      }
    - { kind: fault, atS: 620, lastsS: 420, node: shop/web-1, cause: setting, alert: critical HighErrorRate /checkout }

same-alert-on-another-route:
  pageForAlerts: true
  events:
    - { kind: fault, atS: 180, lastsS: 540, node: shop/web-1, cause: vendor, alert: critical HighErrorRate /checkout }
    - { kind: fault, atS: 280, lastsS: 420, node: shop/web-1, cause: vendor, alert: critical HighErrorRate /search }

outage-during-a-staging-alert:
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 540,
        node: shop-staging/stage-1,
        cause: vendor,
        alert: critical HighErrorRate /checkout,
      }
    - { kind: fault, atS: 280, lastsS: 420, node: shop/web-1, cause: vendor, check: process-running }

outage-during-an-unrelated-alert:
  events:
    - { kind: fault, atS: 180, lastsS: 540, node: shop/web-1, cause: vendor, alert: critical BackupTooOld /export }
    - { kind: fault, atS: 280, lastsS: 420, node: shop/web-1, cause: vendor, check: errors-high }

reconciler-undoes-each-repair:
  events:
    - { kind: fault, atS: 180, lastsS: 540, node: shop/web-1, cause: deadlock, check: errors-high, undoneAfterS: 45 }

useless-repair-of-a-lost-peak:
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: wrong-probe }
    - { kind: fault, atS: 180, lastsS: 300, node: shop/web-1, cause: vendor, check: backend-lost }

restart-during-a-lost-peak:
  events:
    - { kind: fault, atS: 180, lastsS: 420, node: shop/web-1, cause: vendor, check: backend-lost }
    - { kind: restart, atS: 260, lastsS: 10, isKilled: true }

start-of-an-observed-neighbour:
  events:
    - { kind: model, atS: 0, lastsS: 300, mood: blames-neighbour }
    - { kind: fault, atS: 180, lastsS: 100, node: shop/web-1, cause: vendor, check: errors-high }

check-comes-and-goes:
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 60,
        node: shop/web-1,
        cause: vendor,
        check: errors-high,
        returns: { times: 4, afterS: 150 },
      }

new-cause-while-a-plan-awaits-approval:
  events:
    - { kind: fault, atS: 180, lastsS: 300, node: ledger/web-1, cause: setting, check: errors-high }
    - { kind: fault, atS: 380, lastsS: 420, node: ledger/web-1, cause: release, alert: warning HighLatency /checkout }

new-cause-while-a-plan-is-frozen:
  events:
    - { kind: freeze, atS: 150, lastsS: 600, service: shop }
    - { kind: fault, atS: 180, lastsS: 120, node: shop/web-1, cause: deadlock, check: errors-high }
    - { kind: fault, atS: 280, lastsS: 420, node: shop/web-1, cause: release, alert: warning HighLatency /checkout }

effect-outlasts-its-supposed-cause:
  pageForAlerts: true
  events:
    - { kind: fault, atS: 180, lastsS: 120, node: shop/app-1, cause: deadlock, check: process-running }
    - { kind: fault, atS: 205, lastsS: 420, node: orders/app-1, cause: vendor, alert: critical BackupTooOld /export }

useless-repair-of-a-fault-that-comes-and-goes:
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: useless }
    - {
        kind: fault,
        atS: 180,
        lastsS: 45,
        node: shop/web-1,
        cause: vendor,
        check: process-running,
        returns: { times: 3, afterS: 45 },
      }
    - { kind: fault, atS: 307, lastsS: 100, node: orders/app-1, cause: deadlock, alert: critical HighErrorRate /search }

look-falls-into-a-short-gap:
  events:
    - {
        kind: fault,
        atS: 184,
        node: shop/web-1,
        cause: deadlock,
        alert: critical HighErrorRate /search,
        lastsS: 120,
        returns: { times: 6, afterS: 45 },
      }

new-alert-beside-a-plan-that-nobody-can-approve:
  events:
    - { kind: fault, atS: 180, node: ledger/web-1, cause: setting, check: errors-high, lastsS: 720 }
    - { kind: fault, atS: 385, node: ledger/web-1, cause: release, alert: warning HighLatency /checkout, lastsS: 420 }

outage-after-a-dependent-service-has-paged:
  events:
    - { kind: fault, atS: 180, node: shop/web-1, cause: vendor, check: process-running, lastsS: 420 }
    - {
        kind: fault,
        atS: 286,
        node: orders/app-1,
        cause: vendor,
        check: process-running,
        downstream: errors-high,
        lastsS: 420,
      }

second-cause-beside-a-plan:
  events:
    - { kind: fault, atS: 227, node: ledger/web-1, cause: setting, check: process-running, lastsS: 420 }
    - {
        kind: fault,
        atS: 252,
        node: ledger/web-1,
        cause: setting,
        alert: critical HighErrorRate /checkout,
        lastsS: 420,
      }

fault-stays-after-its-ticket-had-closed:
  pageForAlerts: true
  events:
    - {
        kind: fault,
        atS: 180,
        node: shop/web-1,
        cause: vendor,
        alert: critical HighErrorRate /search,
        lastsS: 420,
        returns: { times: 1, afterS: 300 },
      }

fault-comes-and-goes-while-its-node-is-down:
  events:
    - { kind: approvers, atS: 0, lastsS: 690, mood: absent }
    - { kind: fault, atS: 180, node: shop/app-1, cause: deadlock, check: process-running, lastsS: 1200 }
    - {
        kind: fault,
        atS: 330,
        node: shop/app-1,
        cause: vendor,
        check: backend-lost,
        lastsS: 120,
        returns: { times: 2, afterS: 150 },
      }

alert-returns-while-a-repair-waits-for-another:
  events:
    - {
        kind: fault,
        atS: 180,
        node: shop/web-1,
        cause: vendor,
        alert: warning HighLatency /checkout,
        lastsS: 420,
        returns: { times: 1, afterS: 100 },
      }
    - { kind: fault, atS: 300, node: shop/web-1, cause: vendor, alert: warning HighLatency /checkout/more, lastsS: 420 }
    - { kind: fault, atS: 420, node: shop/web-1, cause: setting, check: backend-lost, lastsS: 420 }

unrelated-alert-just-before-an-upstream-crash:
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: hands-over }
    - { kind: fault, atS: 207, node: shop/web-1, cause: release, alert: critical HighErrorRate /checkout, lastsS: 420 }
    - { kind: fault, atS: 225, node: orders/app-1, cause: deadlock, check: process-running, lastsS: 420 }

alert-of-a-second-cause-pauses-during-a-repair:
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: slow }
    - { kind: fault, atS: 191, node: shop/web-1, cause: deadlock, check: backend-lost, lastsS: 420 }
    - {
        kind: fault,
        atS: 220,
        node: shop/web-1,
        cause: vendor,
        alert: critical BackupTooOld /export,
        lastsS: 60,
        returns: { times: 2, afterS: 100 },
      }
    - { kind: restart, atS: 281, lastsS: 120 }

new-outage-on-a-ticket-that-waits-as-an-effect:
  events:
    - { kind: model, atS: 300, lastsS: 720, mood: slow }
    - {
        kind: fault,
        atS: 168,
        node: orders/app-1,
        cause: vendor,
        check: process-running,
        downstream: critical HighErrorRate /search,
        lastsS: 720,
      }
    - { kind: fault, atS: 493, node: shop/web-1, cause: release, alert: critical HighErrorRate /checkout, lastsS: 420 }

upstream-alert-pauses-while-its-node-is-repaired:
  # Each of two approved plans fails, and so costs its request and a handover.
  limits: { pages: 4 }
  events:
    - { kind: model, atS: 0, lastsS: 330, mood: wrong-probe }
    - {
        kind: fault,
        atS: 180,
        node: orders/app-1,
        cause: vendor,
        check: process-running,
        downstream: critical BackupTooOld /export,
        lastsS: 120,
        returns: { times: 3, afterS: 100 },
      }
    - { kind: fault, atS: 299, node: shop/web-1, cause: setting, check: process-running, lastsS: 420 }
    - { kind: restart, atS: 325, lastsS: 10 }
    - { kind: model, atS: 330, lastsS: 120, mood: useless }

outage-as-a-ticket-closes:
  events:
    - {
        kind: fault,
        atS: 188,
        lastsS: 120,
        node: shop/web-1,
        cause: vendor,
        check: backend-lost,
        returns: { times: 1, afterS: 45 },
      }
    - { kind: fault, atS: 602, lastsS: 420, node: shop/web-1, cause: vendor, check: errors-high }

new-alert-beside-an-unanswered-plan:
  pageForAlerts: true
  events:
    - { kind: approvers, atS: 0, lastsS: 900, mood: absent }
    - { kind: fault, atS: 180, lastsS: 600, node: shop/web-1, cause: setting, check: errors-high }
    - { kind: fault, atS: 232, lastsS: 420, node: shop/web-1, cause: vendor, alert: critical BackupTooOld /export }

new-alert-while-a-plan-is-frozen:
  events:
    - { kind: freeze, atS: 150, lastsS: 500, service: shop }
    - { kind: fault, atS: 180, lastsS: 420, node: shop/app-1, cause: release, alert: critical HighErrorRate /checkout }
    - { kind: fault, atS: 204, lastsS: 420, node: shop/app-1, cause: vendor, alert: critical HighErrorRate /search }

fault-ends-while-a-second-plan-waits:
  events:
    - { kind: model, atS: 0, lastsS: 200, mood: useless }
    - { kind: fault, atS: 180, lastsS: 330, node: shop/web-1, cause: release, check: backend-lost }
    - { kind: approvers, atS: 260, lastsS: 2100, mood: absent }

alert-pauses-while-medic-is-down:
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: useless }
    - {
        kind: fault,
        atS: 180,
        lastsS: 120,
        node: shop/web-1,
        cause: vendor,
        alert: critical HighErrorRate /search,
        returns: { times: 2, afterS: 100 },
      }
    - { kind: restart, atS: 200, lastsS: 210 }

alert-comes-and-goes-beside-a-repair:
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 60,
        node: shop/web-1,
        cause: vendor,
        alert: critical HighErrorRate /search,
        returns: { times: 2, afterS: 100 },
      }
    - { kind: fault, atS: 300, lastsS: 100, node: shop/web-1, cause: setting, alert: critical HighErrorRate /checkout }

flapping-fault-outruns-its-approvals:
  pageForAlerts: true
  events:
    - {
        kind: fault,
        atS: 196,
        lastsS: 45,
        node: shop/web-1,
        cause: deadlock,
        check: backend-lost,
        alert: critical HighErrorRate /checkout,
        returns: { times: 2, afterS: 300 },
      }

denial-needs-no-further-page:
  limits: { pages: 1 }
  events:
    - { kind: approvers, atS: 0, lastsS: 600, mood: deny }
    - { kind: fault, atS: 180, lastsS: 300, node: shop/web-1, cause: release, check: errors-high }

new-alert-beside-a-change-that-is-back:
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 120,
        node: shop/web-1,
        cause: release,
        check: errors-high,
        returns: { times: 3, afterS: 100 },
      }
    - { kind: fault, atS: 404, lastsS: 600, node: shop/web-1, cause: vendor, alert: warning HighLatency /checkout }

new-alert-outlasts-the-repaired-one:
  events:
    - { kind: fault, atS: 180, lastsS: 420, node: shop/web-1, cause: setting, alert: critical BackupTooOld /export }
    - { kind: fault, atS: 190, lastsS: 480, node: shop/web-1, cause: vendor, alert: critical HighErrorRate /search }

no-service-moves-in-two-quiet-hours:
  workers: 4
  events:
    - { kind: deploy, atS: 60, node: ledger/web-1 }
    - { kind: fault, atS: 7200, node: orders/app-1, cause: release, check: errors-high, lastsS: 420 }
  repairs: 1

a-standing-fault-outlasts-each-loss-of-its-worker:
  workers: 3
  events:
    - { kind: fault, atS: 180, node: shop/web-1, cause: vendor, check: backend-lost, lastsS: 1200 }
    - { kind: worker, what: is-killed, service: shop, atS: 240, lastsS: 120 }
    - { kind: worker, what: is-cut-off, service: shop, atS: 480, lastsS: 120 }
    - { kind: worker, what: stops, service: shop, atS: 720, lastsS: 120 }
    - { kind: worker, what: joins, atS: 900, lastsS: 0 }

a-peak-outlasts-a-restart-in-the-first-minutes:
  events:
    - { kind: restart, atS: 170, lastsS: 120 }
    - { kind: fault, atS: 180, node: shop/web-1, cause: vendor, check: backend-lost, lastsS: 720 }

an-alert-that-joins-a-plan-is-said-to-be-uninvestigated:
  events:
    - { kind: fault, atS: 180, node: shop/web-1, cause: deadlock, check: backend-lost, lastsS: 100 }
    - { kind: fault, atS: 209, node: shop/web-1, cause: vendor, alert: critical HighErrorRate /checkout, lastsS: 420 }

a-setting-that-keeps-coming-back-stops-paging:
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 60,
        node: shop/web-1,
        cause: setting,
        check: process-running,
        returns: { times: 6, afterS: 100 },
      }

an-alert-that-returns-during-verification-is-looked-at:
  events:
    - { kind: model, mood: useless, atS: 150, lastsS: 120 }
    - {
        kind: fault,
        atS: 180,
        lastsS: 60,
        node: shop/app-1,
        cause: release,
        alert: warning HighLatency /checkout,
        returns: { times: 1, afterS: 45 },
      }
    - { kind: fault, atS: 574, lastsS: 420, node: shop/app-1, cause: release, alert: warning HighLatency /checkout }

an-alert-that-fires-anew-at-once-is-looked-at:
  workers: 2
  events:
    - { kind: fault, atS: 180, lastsS: 200, node: shop/app-1, cause: vendor, alert: critical HighErrorRate /search }
    - { kind: fault, atS: 385, lastsS: 100, node: shop/app-1, cause: setting, alert: critical HighErrorRate /search }
  repairs: 1

an-alert-that-fires-anew-during-a-restart-is-looked-at:
  events:
    - { kind: fault, atS: 180, lastsS: 200, node: shop/app-1, cause: vendor, alert: critical HighErrorRate /search }
    - { kind: restart, atS: 370, lastsS: 60, isKilled: true }
    - { kind: fault, atS: 400, lastsS: 150, node: shop/app-1, cause: setting, alert: critical HighErrorRate /search }
  repairs: 1

the-model-hangs:
  limits: { pages: 1 }
  repairs: 1
  events:
    - { kind: model, atS: 150, lastsS: 180, mood: hangs }
    - { kind: fault, atS: 180, lastsS: 720, node: shop/web-1, cause: release, check: errors-high }

temporal-hangs:
  pageForAlerts: true
  limits: { pages: 1 }
  events:
    - { kind: hang, atS: 170, lastsS: 240, what: temporal }
    - { kind: fault, atS: 180, lastsS: 420, node: orders/app-1, cause: vendor, check: process-running }
    - {
        kind: fault,
        atS: 180,
        lastsS: 420,
        node: shop-staging/stage-1,
        cause: vendor,
        alert: critical HighErrorRate /search,
      }

the-store-hangs:
  workers: 2
  pageForAlerts: true
  limits: { pages: 1 }
  events:
    - { kind: hang, atS: 150, lastsS: 240, what: store }
    - { kind: fault, atS: 180, lastsS: 420, node: orders/app-1, cause: vendor, check: process-running }
    - {
        kind: fault,
        atS: 180,
        lastsS: 420,
        node: shop-staging/stage-1,
        cause: vendor,
        alert: critical HighErrorRate /search,
      }

a-silence-begins-while-temporal-hangs:
  workers: 2
  limits: { pages: 0 }
  events:
    - { kind: hang, atS: 150, lastsS: 300, what: temporal }
    - { kind: silence, atS: 170, lastsS: 500, service: shop }
    - { kind: fault, atS: 180, lastsS: 200, node: shop/web-1, cause: vendor, check: errors-high }

the-deadline-page-outlasts-its-worker:
  workers: 2
  limits: { pages: 1 }
  events:
    - { kind: model, atS: 150, lastsS: 240, mood: hangs }
    - { kind: fault, atS: 180, lastsS: 720, node: shop/web-1, cause: vendor, check: errors-high }
    - { kind: worker, atS: 320, lastsS: 120, what: is-killed, service: shop }

an-unrelated-outage-follows-its-upstreams-page:
  events:
    - { kind: fault, atS: 180, lastsS: 420, node: orders/app-1, cause: vendor, check: process-running }
    - { kind: fault, atS: 240, lastsS: 300, node: shop/web-1, cause: vendor, check: errors-high }

unrelated-faults-begin-together-on-one-host:
  repairs: 1
  events:
    - { kind: fault, atS: 180, lastsS: 300, node: shop/web-1, cause: vendor, check: errors-high }
    - { kind: fault, atS: 185, lastsS: 300, node: billing/web-1, cause: setting, alert: critical BackupTooOld /export }

one-cause-breaks-two-services-on-one-host:
  repairs: 1
  maxPages: 1
  events:
    - { kind: fault, atS: 180, lastsS: 300, node: shop/web-1, cause: release, check: errors-high, spreads: errors-high }

one-cause-breaks-two-services-that-nothing-links:
  repairs: 1
  maxPages: 1
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 300,
        node: orders/app-1,
        cause: setting,
        check: errors-high,
        spreads: errors-high,
      }

a-periodic-cause-is-repaired-by-the-first-plan:
  repairs: 1
  maxPages: 1
  events:
    - {
        kind: fault,
        atS: 180,
        lastsS: 420,
        node: shop/web-1,
        cause: setting,
        check: errors-high,
        periodic: { forS: 20, everyS: 70 },
      }

a-plan-waits-through-the-pauses-of-a-periodic-cause:
  repairs: 1
  maxPages: 1
  events:
    - { kind: approvers, atS: 0, lastsS: 720, mood: slow }
    - {
        kind: fault,
        atS: 180,
        lastsS: 600,
        node: shop/web-1,
        cause: setting,
        check: errors-high,
        periodic: { forS: 60, everyS: 240 },
      }

a-symptom-that-another-diagnosis-wrongly-claims:
  repairs: 2
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: claims-all }
    - { kind: fault, atS: 180, lastsS: 480, node: shop/web-1, cause: deadlock, check: errors-high }
    - { kind: fault, atS: 180, lastsS: 480, node: billing/web-1, cause: setting, check: errors-high }

a-ticket-that-is-wrongly-called-a-duplicate:
  repairs: 2
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: false-duplicate }
    - { kind: fault, atS: 180, lastsS: 480, node: shop/web-1, cause: deadlock, check: errors-high }
    - { kind: fault, atS: 200, lastsS: 480, node: billing/web-1, cause: setting, check: errors-high }

no-restart-while-the-other-node-is-down:
  minUp: 1
  repairs: 0
  events:
    - { kind: fault, atS: 180, lastsS: 330, node: shop/app-1, cause: vendor, check: process-running }
    - { kind: fault, atS: 330, lastsS: 150, node: shop/web-1, cause: deadlock, check: errors-high }

a-plan-that-nobody-answers-never-runs:
  repairs: 0
  events:
    - { kind: approvers, atS: 0, lastsS: 2400, mood: absent }
    - { kind: fault, atS: 180, lastsS: 1920, node: shop/web-1, cause: deadlock, check: errors-high }

a-step-on-a-neighbour-needs-its-approvers:
  events:
    - { kind: model, atS: 0, lastsS: 600, mood: blames-neighbour }
    - { kind: fault, atS: 180, lastsS: 240, node: shop/app-1, cause: vendor, check: errors-high }

a-repair-that-holds-for-a-moment-is-not-resolved:
  events:
    - { kind: fault, atS: 180, lastsS: 120, node: shop/web-1, cause: deadlock, check: errors-high, undoneAfterS: 10 }

an-approval-outlasts-the-restart-for-another-release:
  events:
    - { kind: fault, atS: 180, lastsS: 240, node: orders/app-1, cause: deadlock, alert: critical HighErrorRate /search }
    - { kind: fault, atS: 200, lastsS: 100, node: orders/app-1, cause: release, alert: critical BackupTooOld /export }

a-new-symptom-leaves-a-handover-alone:
  repairs: 1
  maxPages: 2
  events:
    - { kind: fault, atS: 180, lastsS: 360, node: shop/web-1, cause: vendor, check: errors-high }
    - { kind: fault, atS: 300, lastsS: 180, node: shop/web-1, cause: release, alert: warning HighLatency /checkout }

a-worker-that-is-cut-off-does-not-repeat-a-resolved-page:
  workers: 2
  events:
    - { kind: hang, atS: 150, lastsS: 180, what: temporal }
    - { kind: fault, atS: 180, lastsS: 180, node: ledger/web-1, cause: vendor, check: errors-high }
    - { kind: worker, atS: 300, lastsS: 240, what: is-cut-off, service: ledger }

a-service-changes-worker-while-the-store-hangs:
  workers: 2
  events:
    - { kind: worker, atS: 120, lastsS: 60, what: is-cut-off, service: billing }
    - { kind: hang, atS: 150, lastsS: 180, what: store }
    - { kind: fault, atS: 181, lastsS: 180, node: billing/web-1, cause: vendor, check: errors-high }

a-restarted-worker-takes-a-service-while-the-store-hangs:
  workers: 2
  events:
    - { kind: worker, atS: 120, lastsS: 60, what: stops, service: billing }
    - { kind: hang, atS: 180, lastsS: 180, what: store }
    - { kind: fault, atS: 181, lastsS: 180, node: billing/web-1, cause: vendor, check: errors-high }

one-person-approves-twice-across-a-freeze-and-a-lost-worker:
  workers: 2
  approvesAlone: true
  events:
    - { kind: model, atS: 60, lastsS: 1800, mood: free-form }
    - { kind: freeze, atS: 120, lastsS: 300, service: shop }
    - { kind: fault, atS: 180, lastsS: 600, node: shop/web-1, cause: deadlock, check: errors-high }
    - { kind: worker, atS: 330, lastsS: 60, what: is-killed, service: shop }
    - { kind: fault, atS: 1000, lastsS: 600, node: shop/web-1, cause: deadlock, check: errors-high }
