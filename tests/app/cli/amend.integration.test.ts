import { describe, expect, it } from '@jest/globals';
import { editPlan, editText } from '../../../app/cli/amend.js';
import { PROPOSAL } from '../../support/killed-store.js';

/** A mock editor that applies the next change each time it is opened. */
function createMockEditor(...changes: ((text: string) => string)[]) {
  const offered: string[] = [];
  return {
    offered,
    edit: async (text: string) => {
      offered.push(text);
      return (changes.shift() ?? ((same) => same))(text);
    },
  };
}

describe('the plan in the editor', () => {
  it('is the current plan, and nothing is sent if it is unchanged', async () => {
    const { edit, offered } = createMockEditor();
    expect(await editPlan(PROPOSAL, edit)).toBeNull();
    expect(offered[0]).toContain('action: start-store');
  });

  it("is returned with the user's changes", async () => {
    const { edit } = createMockEditor((text) => text.replace('start-store', 'resume-process'));
    expect(await editPlan(PROPOSAL, edit)).toEqual({
      title: 'start the store tikv-0',
      steps: [{ kind: 'action', action: 'resume-process', target: 'tikv-0' }],
    });
  });

  it('is reopened with the error shown and the edits preserved', async () => {
    const { edit, offered } = createMockEditor(
      (text) => text.replace('- action:', '- acton:'),
      (text) => text.replace('- acton:', '- action:'),
    );
    expect(await editPlan(PROPOSAL, edit)).toMatchObject({ steps: [{ action: 'start-store' }] });
    expect(offered[1]).toMatch(/^#! .*`acton` is not a setting of a step/m);
  });

  it('is rejected with its error if the user leaves the error unfixed', async () => {
    const { edit } = createMockEditor((text) => text.replace('- action:', '- acton:'));
    await expect(editPlan(PROPOSAL, edit)).rejects.toMatchObject({ code: 'MEDIC_CONFIG_UNKNOWN_KEY' });
  });
});

describe('the editor', () => {
  it('is taken from EDITOR with its options, and the saved text is read back', async () => {
    const env = { EDITOR: "sed -i -e 's/one/two/'" };
    expect(await editText({ name: 'plan.yaml', text: 'one\n', env })).toBe('two\n');
  });

  it('sends nothing if it fails', async () => {
    await expect(editText({ name: 'plan.yaml', text: '', env: { EDITOR: 'false' } })).rejects.toMatchObject({
      code: 'MEDIC_EDITOR_FAILED',
      message: 'false: exit 1',
    });
  });
});
