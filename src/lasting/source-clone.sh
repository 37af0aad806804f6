# shellcheck shell=bash
# Copies one commit into $folder/clone, and commits $folder/change.patch on a new branch there.
# GIT_DIR is Medic's view of the team's repository, which has none of its configuration.
#
# From Medic:
#   folder    holds change.patch and the commit's message
#   revision  the base commit
#   branch    the name of the new branch
declare -g folder revision branch

set -e
view=$GIT_DIR
commit=$(git rev-parse --verify "$revision^{commit}")
format=$(git rev-parse --show-object-format)
unset GIT_DIR
git init --quiet --template= --object-format="$format" --initial-branch="$branch" "$folder/clone"
cd "$folder/clone"
# These also hold for the team's command, whose global configuration may name hooks and filters.
git config core.hooksPath /dev/null
git config core.fsmonitor false
mkdir -p .git/info
echo '* -filter -text -ident -working-tree-encoding' >.git/info/attributes
# A remote refuses a push from a shallow clone unless it has the base, so commits that were never pushed stay private.
GIT_ALLOW_PROTOCOL='file' git fetch --quiet --depth=1 --no-tags --no-auto-gc "$view" "$commit"
git reset --quiet --hard "$commit"
git apply --index --whitespace=nowarn "$folder/change.patch"
git -c user.name=Medic -c user.email=medic@localhost commit --quiet --file="$folder/message"
