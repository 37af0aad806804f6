/**
 * A callback plugin that makes `ansible-playbook` exit with 1 when no task reached a host. Ansible itself exits with 0 when the host of
 * `--limit` is in no group that a play names, and has no setting that changes this.
 */
export const REQUIRE_HOST_PLUGIN = {
  path: 'plugins/callback/medic_require_host.py',
  source: `import sys

from ansible.plugins.callback import CallbackBase


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "medic_require_host"
    CALLBACK_NEEDS_ENABLED = False

    def v2_playbook_on_stats(self, stats):
        if not stats.processed:
            # Ansible turns ordinary exceptions of a callback into warnings.
            sys.exit("No task ran on the target host. Check that \`hosts\` of the play matches it in the inventory.")
`,
};
