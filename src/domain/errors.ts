/** Codes are stable. `docs/reference/errors.md` is generated from this table. */
export const ERRORS = {
  MEDIC_INSTANCE_RUNNING: {
    what: 'Another Medic instance is already running in this home directory.',
    next: 'Use the running instance, stop it, or pass a different --home.',
  },
  MEDIC_INSTANCE_NOT_RUNNING: {
    what: 'Medic is not running in this home directory.',
    next: 'Start it with `./medic up`.',
  },
  MEDIC_HOME_UNWRITABLE: {
    what: "Medic's home directory is not writable.",
    next: 'Pass a writable --home, or run Medic from a directory that you own.',
  },
  MEDIC_PORT_TAKEN: {
    what: 'The requested port is already in use.',
    next: 'Free the port, or omit the option to use the next free one.',
  },
  MEDIC_PROCESS_NOT_READY: {
    what: "One of this instance's processes failed to start.",
    next: 'Check the end of the log file shown, and run `./medic doctor`.',
  },
  MEDIC_TEMPORAL_DB_DAMAGED: {
    what: "The database of Medic's own Temporal server is damaged.",
    next: 'Restore `temporal.db` from a backup, or move it and its `-wal` and `-shm` files away. Without it, open tickets are lost and archived tickets are kept.',
  },
  MEDIC_TEMPORAL_UNREACHABLE: {
    what: 'The Temporal server is not responding.',
    next: 'Check TEMPORAL_ADDRESS, or start a server with `./medic up`.',
  },
  MEDIC_WORKER_SILENT: {
    what: 'Temporal is reachable, but no worker is responding.',
    next: 'Wait for a worker to come back, or run `./medic doctor`.',
  },
  MEDIC_TEMPORAL_CLI_MISSING: {
    what: 'The Temporal CLI could not be found or downloaded.',
    next: 'Set TEMPORAL_CLI_PATH to a Temporal CLI binary, or put `temporal` on PATH, then retry.',
  },
  MEDIC_TEMPORAL_SEARCH_ATTRIBUTE: {
    what: 'A Temporal search attribute already exists with a different type.',
    next: 'Remove or rename the attribute in that Temporal namespace; Medic needs the Keyword type.',
  },
  MEDIC_REPLAY_DIVERGED: {
    what: 'An open workflow cannot be replayed with this version of Medic.',
    next: 'Run the version of Medic that started the workflow, or close the listed workflows first.',
  },
  MEDIC_ANSIBLE_MISSING: {
    what: 'A playbook contains an Ansible play, but Ansible could not be found or installed.',
    next: 'Run `./medic playbook check` to install Ansible (needs `python3` with venv and access to PyPI), or put `ansible-playbook` on PATH.',
  },
  MEDIC_BUILD_MISSING: { what: 'Medic has not been built in this checkout.', next: 'Run `npm run setup`.' },
  MEDIC_INSTALL_INCOMPLETE: {
    what: 'A file of Medic or of one of its packages is missing or damaged, as after an interrupted install.',
    next: 'In a checkout, run `npm run setup -- --reinstall`. Otherwise uninstall Medic, and install it again.',
  },
  MEDIC_TICKET_UNKNOWN: { what: 'There is no such ticket.', next: 'List tickets with `./medic tickets`.' },
  MEDIC_TICKET_STUCK: {
    what: "The ticket's workflow keeps failing, so Medic can neither continue nor roll back its repair.",
    next: 'List the steps that are still in effect, and how to undo them, with `./medic show TICKET`.',
  },
  MEDIC_TICKET_CLOSED: {
    what: 'The ticket is closed.',
    next: 'View the ticket with `./medic show TICKET`. If the problem recurs, Medic opens a new ticket.',
  },
  MEDIC_RETRY_REFUSED: {
    what: 'The ticket cannot be retried.',
    next: 'Check the ticket with `./medic show TICKET`, which lists the commands that apply to it.',
  },
  MEDIC_SUBJECT_UNKNOWN: {
    what: 'Medic monitors no service with this name.',
    next: 'Use a name listed under `services` in medic.yaml, or `tikv` for the lab.',
  },
  MEDIC_RESET_ACTING: {
    what: 'A ticket cannot be reset while it is running an action on a host.',
    next: 'Wait until verification starts, or stop the ticket first with `./medic ticket abort TICKET --reason TEXT`.',
  },
  MEDIC_RESET_TURN: {
    what: "The ticket's current run has no turn (investigation round) with this number.",
    next: 'Choose one of the listed turns; `./medic ticket timeline TICKET` shows what happened in each.',
  },
  MEDIC_WHATIF_TURN: {
    what: 'The recorded run has no turn (investigation round) with this number.',
    next: 'Choose one of the listed turns; `./medic ticket timeline TICKET` shows what happened in each.',
  },
  MEDIC_WHATIF_EVIDENCE: {
    what: 'The evidence cannot be replaced as requested.',
    next: 'Pass an evidence id from this ticket and a file with the new content: `--set e12=FILE`.',
  },
  MEDIC_DECIDE_NOTHING_PENDING: {
    what: 'No plan is waiting for a decision.',
    next: 'Check the ticket with `./medic show TICKET`.',
  },
  MEDIC_DECIDE_STALE: {
    what: 'The decision refers to a different plan, or the facts that the plan was based on have changed.',
    next: 'Review the current plan and decide again.',
  },
  MEDIC_TODO_UNKNOWN: {
    what: 'The item is not on the list of what is still to do.',
    next: 'Run `./medic ticket todo` for the IDs. An item is listed once its ticket has closed and been archived.',
  },
  MEDIC_RATING_REFUSED: {
    what: 'The rating was not recorded.',
    next: 'Read the ticket again, and rate the diagnosis that it shows.',
  },
  MEDIC_QUESTION_REFUSED: {
    what: 'The question was not asked, or was not sent as a hint.',
    next: "Read the ticket's questions and answers with `./medic ticket ask TICKET`.",
  },
  MEDIC_AMEND_SHAPE: {
    what: 'The amended plan has an invalid format.',
    next: 'See docs/tickets.md#amend-a-plan for the plan format.',
  },
  MEDIC_AMEND_OPTION: {
    what: "That option of the handover cannot become the ticket's plan.",
    next: '`./medic show TICKET --all` lists the options, and the command for each that Medic can run.',
  },
  MEDIC_AMEND_OVERTAKEN: {
    what: 'The ticket changed state before your amended plan was checked, so the plan was not submitted for approval.',
    next: 'Check the ticket with `./medic show TICKET` and respond to its current state.',
  },
  MEDIC_ASSISTANT_NOT_NOW: {
    what: "The ticket cannot take an assistant's plan at the moment.",
    next: 'The `plan_status` tool says when it can.',
  },
  MEDIC_ASSISTANT_REFUSED: {
    what: 'An assistant may not propose a plan here.',
    next: 'Give the plan to the person on call.',
  },
  MEDIC_ASSISTANT_UNAUDITED: {
    what: "An assistant's query was not answered, because it could not be recorded for the audit.",
    next: "Run `./medic server mcp` as Medic's user, and check the store with `./medic doctor`.",
  },
  MEDIC_EDITOR_FAILED: {
    what: 'The editor exited with an error, so nothing was submitted.',
    next: 'Set EDITOR to a working editor, or pass --file.',
  },
  MEDIC_MAINTENANCE_SHAPE: {
    what: 'The maintenance window is invalid.',
    next: 'Pass a target or --all, and a duration of at most 7 days.',
  },
  MEDIC_MAINTENANCE_TARGET: {
    what: 'The service has no such target, so the maintenance window was not recorded.',
    next: 'Use one of the listed names, or --all.',
  },
  MEDIC_MAINTENANCE_UNKNOWN: {
    what: 'The maintenance window does not exist or has ended.',
    next: 'List windows with `./medic service maintenance list`.',
  },
  MEDIC_DECIDE_SHAPE: {
    what: 'The decision has an invalid format.',
    next: 'See workflows/README.md#messages for the decision format.',
  },
  MEDIC_DECIDE_UNSIGNED: {
    what: 'This decision must be signed.',
    next: 'Ask a person listed in medic.yaml to sign the decision with a key from `./medic auth create-identity`; see docs/team.md#your-key.',
  },
  MEDIC_DECIDE_UNKNOWN_PERSON: {
    what: 'The decision is signed by a person who is not listed in medic.yaml.',
    next: 'Add the line from `./medic auth show-identity` to `people` in medic.yaml, or pass `--unsigned`. If it is there, `./medic status` shows whether another worker has removed it.',
  },
  MEDIC_DECIDE_FORGED: {
    what: 'The signature does not match this decision.',
    next: 'Retry with `./medic approve TICKET`. If it fails again, compare `./medic auth show-identity` with medic.yaml.',
  },
  MEDIC_DECIDE_NOT_ALLOWED: {
    what: "None of this person's roles allows this decision.",
    next: 'Ask an approver listed by `./medic show TICKET`, or allow this decision for one of the roles that this person has in medic.yaml.',
  },
  MEDIC_DECIDE_NOT_ALONE: {
    what: 'This approval cannot do without a second person.',
    next: 'See docs/team.md#approve-alone, or approve in the usual way.',
  },
  MEDIC_DECIDE_EXPIRED: {
    what: 'The decision has expired, or its expiry time is too far in the future.',
    next: 'Submit the decision again. `--for` sets how long an approval is valid, up to 24 h.',
  },
  MEDIC_IDENTITY_EXISTS: {
    what: 'A key already exists, and Medic never overwrites keys.',
    next: 'Use the existing key (`./medic auth show-identity`), or pass a different --file.',
  },
  MEDIC_IDENTITY_UNREADABLE: {
    what: 'The identity file cannot be used.',
    next: 'Create an identity file with `./medic auth create-identity`, or pass the correct --file.',
  },
  MEDIC_IDENTITY_UNWRITABLE: { what: 'The identity file cannot be written.', next: 'Pass a different --file.' },
  MEDIC_POLICY_PATCH: {
    what: 'The patch does not apply to the running revision, fails the configured tests, or contains a secret.',
    next: 'No action needed. Medic will propose another patch or escalate the ticket to a person.',
  },
  MEDIC_POLICY_PARSE: {
    what: 'The command cannot be parsed reliably.',
    next: 'Rewrite the command without the construct shown.',
  },
  MEDIC_POLICY_DYNAMIC_COMMAND: {
    what: 'The command to execute is only determined at run time.',
    next: 'Write the command name without variables or substitutions.',
  },
  MEDIC_POLICY_CONTROL_CHARACTER: {
    what: 'The command contains control or bidirectional text characters.',
    next: 'Write the command in plain text.',
  },
  MEDIC_POLICY_SELF: {
    what: 'The command affects Medic or Temporal itself.',
    next: 'If the command is needed, run it manually.',
  },
  MEDIC_POLICY_FORBIDDEN: {
    what: 'A policy rule forbids this command or action.',
    next: 'Choose a different approach, or make the change manually.',
  },
  MEDIC_POLICY_PHASE: {
    what: 'Only read-only commands can run in this phase of the ticket.',
    next: 'Submit the command as a plan instead.',
  },
  MEDIC_POLICY_SCOPE: {
    what: 'The command or action is outside what this agent is allowed to do.',
    next: 'If the step needs approval, ask for a review. If it was refused, limit it to the faulty node or component.',
  },
  MEDIC_POLICY_OBSERVE: {
    what: 'The service is in observe mode: plans are shown, but never run.',
    next: "Run the steps manually, or set the service's autonomy to `ask` in medic.yaml and in its policy file, if it has one.",
  },
  MEDIC_POLICY_QUORUM: {
    what: 'A replica group would lose its majority, or a second member would be disrupted while one is already impaired.',
    next: 'Restore the impaired member first.',
  },
  MEDIC_POLICY_UNPROVEN: {
    what: 'The facts needed for a policy decision are missing or stale.',
    next: 'Query the service again, or ask a person to decide.',
  },
  MEDIC_POLICY_PRECONDITION: {
    what: "The action's precondition is not met.",
    next: 'Check the reason given, and resolve the problem before retrying the action.',
  },
  MEDIC_CONFIG_UNREADABLE: {
    what: 'A configuration file cannot be read.',
    next: 'Check the path and file permissions.',
  },
  MEDIC_CONFIG_SYNTAX: { what: 'A configuration file is not valid YAML.', next: 'Fix the line shown.' },
  MEDIC_CONFIG_INVALID: { what: 'A configuration value is invalid.', next: 'Fix the line shown.' },
  MEDIC_CONFIG_UNKNOWN_KEY: { what: 'The configuration contains an unknown key.', next: 'Correct or remove the key.' },
  MEDIC_CONFIG_MODULE: {
    what: 'The module that defines a service type cannot be loaded.',
    next: 'Check the `module` setting, and that the default export of the file is the result of `defineSubjectType()`.',
  },
  MEDIC_INIT_HOST: {
    what: 'The host cannot be inspected, or has no systemd service that listens on a TCP port.',
    next: 'Pass a --host that `ssh` reaches without a prompt, with --ssh-config FILE if you use `ssh -F FILE`. `./medic init --help` lists other sources.',
  },
  MEDIC_INIT_EXISTS: {
    what: 'The file already exists, and `init` never overwrites files.',
    next: 'Pass a different --out, or move the existing file.',
  },
  MEDIC_COMPOSE_UNREADABLE: {
    what: 'Docker has no usable containers for this Compose file or project, or could not be queried.',
    next: 'Start the project with `docker compose up -d`, and run `medic init` on the same machine.',
  },
  MEDIC_TIUP_UNKNOWN: {
    what: 'TiUP has no cluster with this name on this machine.',
    next: 'List clusters with `tiup cluster list`, or pass a topology with `--tiup FILE`.',
  },
  MEDIC_TLS_UNUSABLE: {
    what: 'A TLS file does not contain the expected certificate or key.',
    next: 'Provide the certificates and key in PEM format. With TiUP, they are `ca.crt`, `client.crt` and `client.pem`.',
  },
  MEDIC_BUDGET_UNREACHABLE: {
    what: 'The budget workflow is not responding, so paid model calls are blocked.',
    next: 'Wait until Temporal and a worker are back. Meanwhile, tickets use the built-in rules instead of a model.',
  },
  MEDIC_BUDGET_SHAPE: {
    what: 'The workflow that tracks spending on model calls received an invalid message.',
    next: 'See docs/claude.md#limit-spending for how the budget works.',
  },
  MEDIC_LAB_RUNNING: {
    what: 'A lab is already running in this folder.',
    next: 'Use the running lab, or stop it with `./medic lab down`.',
  },
  MEDIC_LAB_IN_USE: {
    what: 'A running Medic instance is monitoring this lab.',
    next: 'Stop Medic first with `./medic down`, or stop only the lab with `./medic lab down --force`.',
  },
  MEDIC_LAB_NOT_RUNNING: { what: 'No lab is running in this folder.', next: 'Start a lab with `./medic lab up`.' },
  MEDIC_LAB_FAILED: { what: 'The lab operation failed.', next: "Check `logs/labd.stderr` in the lab's folder." },
  MEDIC_LAB_UNHEALTHY: { what: 'The lab did not become healthy in time.', next: 'Check the log files shown.' },
  MEDIC_LAB_NO_MACHINES: {
    what: 'This host cannot run a lab with `--machines`.',
    next: 'Install the listed prerequisites as root, or omit `--machines` to run the lab as local processes.',
  },
  MEDIC_LAB_UNKNOWN_NODE: { what: 'The lab has no such node.', next: 'List nodes with `labctl ps`.' },
  MEDIC_CHAOS_NOT_OURS: {
    what: 'Faults can only be injected into a lab that Medic created.',
    next: 'Start a lab with `./medic lab up`.',
  },
  MEDIC_CHAOS_UNKNOWN_FAULT: { what: 'There is no such fault.', next: 'List faults with `./medic lab faults`.' },
  MEDIC_CHAOS_UNKNOWN_INJECTION: {
    what: 'No such fault injection is recorded.',
    next: 'List injections with `./medic lab faults`.',
  },
  MEDIC_CHAOS_TARGET: {
    what: 'The fault cannot be applied to this target.',
    next: 'Specify a running node with the right role.',
  },
  MEDIC_CHAOS_NOT_CONFIRMED: {
    what: 'The fault was injected, but its effect was not observed.',
    next: 'Remove the fault with `./medic lab heal`, then inspect the lab.',
  },
  MEDIC_EVAL_UNKNOWN: {
    what: 'There is no evaluation campaign with this name.',
    next: 'List campaigns with `./medic lab eval status`, or start one with `./medic lab eval run FILE`.',
  },
  MEDIC_EVAL_EXISTS: {
    what: 'An evaluation campaign with this name already exists.',
    next: 'Resume it with `./medic lab eval resume NAME`, or give the new campaign a different `name`.',
  },
  MEDIC_EVAL_UNREADABLE: {
    what: 'The file is not a complete export of an evaluation campaign.',
    next: 'Export the campaign again with `./medic lab eval export NAME > FILE`.',
  },
  MEDIC_PD_UNREADABLE: {
    what: "Medic cannot read from the cluster's PD.",
    next: "Check the PD endpoints, TLS settings and network connectivity. `./medic doctor` shows each endpoint's response.",
  },
  MEDIC_ALERTS_UNREADABLE: {
    what: 'Medic cannot read the firing alerts from Alertmanager or Prometheus.',
    next: 'Check `--prometheus` and `--alertmanager`, or `tools` in medic.yaml, which also takes credentials.',
  },
  MEDIC_SERVICE_UNREADABLE: {
    what: 'Medic cannot read from the service at the given address.',
    next: "Check the address, TLS settings, user and network connectivity. `./medic doctor` shows each endpoint's response.",
  },
  MEDIC_EVIDENCE_MISSING: {
    what: 'Recorded content is missing from the evidence store.',
    next: 'Check that --home points to the right directory. Old evidence may have been deleted under the `retention` setting in medic.yaml.',
  },
  MEDIC_EVIDENCE_CORRUPT: {
    what: 'Recorded evidence does not match its hash.',
    next: 'Restore the evidence from a backup.',
  },
  MEDIC_WORKER_OUTDATED: {
    what: 'A worker runs with safety settings or playbooks that have since been changed.',
    next: 'Restart it with the current files. `./medic status` shows what differs.',
  },
  MEDIC_WORKER_SETUP: {
    what: 'The current setup cannot be shared by multiple workers.',
    next: 'See docs/operate.md#run-several-workers for the setup that multiple workers require.',
  },
  MEDIC_STORE_UNREACHABLE: {
    what: "The workers' shared storage is not responding, or is rejecting requests.",
    next: "Check the storage's address, credentials and network connectivity, then try again. If you were approving a plan, approve again.",
  },
  MEDIC_DISK_FULL: {
    what: "The disk with Medic's home directory is full, so Medic cannot store evidence or the progress of tickets. Data that was already stored is intact.",
    next: 'Free disk space. Pending work resumes automatically; resume escalated tickets with `./medic ticket hint TICKET TEXT`.',
  },
  MEDIC_BUNDLE_UNREADABLE: {
    what: 'The file is not an exported ticket, or is corrupt.',
    next: 'Export the ticket again with `./medic history export TICKET`.',
  },
  MEDIC_BUNDLE_UNWRITABLE: { what: 'The file cannot be written.', next: 'Choose a different path.' },
  MEDIC_IMPORT_EXISTS: {
    what: 'This home directory has a different ticket with this number, or a newer record of this ticket.',
    next: 'Import into a separate home directory: `./medic history import FILE --home .review`.',
  },
  MEDIC_ARCHIVE_UNREADABLE: {
    what: 'An archived ticket cannot be read.',
    next: 'Restore the file from a backup, or read it with the version of Medic that wrote it.',
  },
  MEDIC_REASONER_NOTHING_RECORDED: {
    what: 'The ticket being replayed has no recorded result for this turn (investigation round).',
    next: 'Replay a ticket that reached this turn, or investigate with `--reasoner rules` or `--reasoner claude`.',
  },
  MEDIC_REASONER_UNAVAILABLE: {
    what: 'The model is unavailable.',
    next: 'Check the reason given, or use `--reasoner rules`, which needs no model.',
  },
  MEDIC_MODEL_KEY_MISSING: {
    what: 'A model was requested, but no API key is set.',
    next: 'Set ANTHROPIC_API_KEY or `claude.platform` in medic.yaml, or use `--reasoner rules`.',
  },
  MEDIC_MODEL_UNKNOWN: {
    what: 'No price is configured for this model, so the budget cannot be enforced for its calls.',
    next: "Add the model's price to the models file (`claude.modelsFile` in medic.yaml), or use a listed model.",
  },
  MEDIC_KNOWLEDGE_UNKNOWN: {
    what: 'No runbook or post-mortem has this name.',
    next: 'Search for the document with `./medic knowledge search`.',
  },
  MEDIC_KNOWLEDGE_EXISTS: {
    what: 'The knowledge folder already has a file with this name.',
    next: 'Edit the existing file, or choose a different name.',
  },
  MEDIC_KNOWLEDGE_UNFOUNDED: {
    what: 'The post-mortem states a cause without citing a source.',
    next: 'Cite an evidence ID such as `e12`, a URL, or a person, as in `(seen by ana)`. Otherwise, write `Unknown`.',
  },
  MEDIC_KNOWLEDGE_UNPUBLISHED: {
    what: 'A post-mortem could not be published.',
    next: 'Check the reason given, fix the problem and retry. Publishing again creates no duplicates.',
  },
  MEDIC_JOURNAL_UNREADABLE: {
    what: "Medic's command journal on a host cannot be read, so it is not known which commands ran there.",
    next: 'Restore access to the host and its journal, then check whether the commands took effect.',
  },
  MEDIC_SOURCE_REPOSITORY: {
    what: "The service's `repository` is not a git repository.",
    next: 'In medic.yaml, set `repository` to a clone on the machine that runs Medic. A bare clone works.',
  },
  MEDIC_REPORT_INVALID: {
    what: 'A reported change has a missing, unknown or invalid field.',
    next: 'Correct the field, and report the change again.',
  },
  MEDIC_REPORT_TOO_LARGE: {
    what: 'The body of a reported change is larger than 16 KiB.',
    next: 'Send a short summary, and link to the details with `url`.',
  },
  MEDIC_REPORT_TIME: {
    what: 'A reported change is over 5 minutes in the future, or older than `retention.changes`.',
    next: "Check the sender's clock and time zone, or leave the time out to mean now.",
  },
  MEDIC_REPORT_RATE: {
    what: 'Too many changes were reported within a minute.',
    next: 'Retry in a minute, and report a deploy once rather than for each instance.',
  },
  MEDIC_INTAKE_UNREACHABLE: {
    what: "Medic's intake did not answer, or cannot accept the request now.",
    next: 'Check that Medic is running, and that `intake.listen` can be reached from this machine.',
  },
  MEDIC_INTAKE_REFUSED: {
    what: "The token is wrong, or the address is not that of Medic's intake.",
    next: 'Compare the address and the token with `intake` in medic.yaml.',
  },
  MEDIC_SECRET_MISSING: {
    what: 'A secret referenced in medic.yaml is missing.',
    next: "Set the variable in Medic's environment, or create the file shown.",
  },
  MEDIC_NOTIFY_REFUSED: {
    what: 'A notification receiver rejected the message with a permanent error.',
    next: "Fix the receiver's entry in medic.yaml, then test it with `./medic config test-notify`.",
  },
  MEDIC_NOTIFY_FAILED: {
    what: 'A notification receiver is currently unreachable.',
    next: 'Medic retries the delivery for a day. If the receiver stays unreachable, run `./medic config test-notify` to find out why.',
  },
  MEDIC_WEB_REQUEST: { what: 'A request to the HTTP API is invalid.', next: 'Correct it; see docs/reference/api.md.' },
  MEDIC_WEB_NOT_FOUND: { what: 'There is no page at this URL.', next: 'Check the address.' },
  MEDIC_WEB_LOGIN: {
    what: 'A web request has no valid login or API token.',
    next: 'Log in, or send a token from `./medic auth create-token`.',
  },
  MEDIC_WEB_SCOPE: {
    what: 'The API token does not allow this request.',
    next: 'Create a token with the required scope, using `./medic auth create-token`.',
  },
  MEDIC_WEB_HOST: {
    what: 'A web request used an unknown host name.',
    next: 'Open the address that Medic printed, or set `web.url` in medic.yaml.',
  },
  MEDIC_WEB_ORIGIN: {
    what: 'A cross-site web request was rejected.',
    next: 'Open the address that Medic printed, or set `web.url` in medic.yaml.',
  },
  MEDIC_WEB_TOO_LARGE: { what: 'The body of a web request is too large.', next: 'Send a shorter text.' },
  MEDIC_WEB_RATE: { what: 'A caller has sent too many web requests.', next: 'Wait a minute, then try again.' },
  MEDIC_WEB_ENROLMENT: {
    what: 'A passkey could not be enrolled.',
    next: 'Get a new link with `./medic auth enrol-passkey NAME`.',
  },
  MEDIC_WEB_FAILED: { what: 'A web request failed unexpectedly.', next: "See the worker's log for the cause." },
  MEDIC_DIFF_UNAVAILABLE: {
    what: 'A node cannot be compared with its healthy snapshot or its peers.',
    next: "Check the node's name with `./medic status`, and the access to its host with `./medic doctor`.",
  },
  MEDIC_HOST_UNKNOWN: {
    what: 'No host of that name is configured.',
    next: 'Use a host that is listed under `hosts` in medic.yaml.',
  },
  MEDIC_PAYLOAD_KEYS: {
    what: 'The key file set in MEDIC_PAYLOAD_KEYS_FILE is missing or invalid.',
    next: 'Write one key per line. Create a key with `openssl rand -base64 32`.',
  },
  MEDIC_PAYLOAD_UNREADABLE: {
    what: 'Encrypted data from Temporal cannot be decrypted.',
    next: "Set MEDIC_PAYLOAD_KEYS_FILE to a file that has the workers' current and previous encryption keys.",
  },
  MEDIC_HISTORY_UNREADABLE: {
    what: 'The file is not a workflow history.',
    next: 'Pass a JSON history or a ticket id.',
  },
  MEDIC_SUMMARY_UNWRITABLE: {
    what: 'The demo summary file cannot be written.',
    next: 'Pass a writable --summary.',
  },
  MEDIC_USAGE: { what: 'The command line is invalid.', next: 'See `./medic help`.' },
} satisfies Record<string, { what: string; next: string }>;

export type ErrorCode = keyof typeof ERRORS;

/** A user-facing error. Its next step defaults to the one listed for the code in `ERRORS`. */
export class MedicError extends Error {
  override readonly name = 'MedicError';
  readonly code: ErrorCode;
  readonly next: string;

  constructor(code: ErrorCode, message: string, next?: string) {
    super(message);
    this.code = code;
    this.next = next ?? ERRORS[code].next;
  }
}

/** Formats any error on one line, as `CODE what is wrong. What to do next.` */
export function formatErrorLine({ code, message, next }: MedicError): string {
  const end = /[.?]$/.test(message) ? '' : '.';
  return `${code}  ${message}${end} ${next}`.replaceAll(/\n\s*/g, ' ').trimEnd();
}

export const getErrorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));
