version: 1
name: restore-compaction
title: turn automatic compaction on again
subjects: [tikv]
cures: [compaction-disabled]
refutedBy: a store whose configuration has `disable-auto-compactions` off
effect: the store compacts its files again, so level-0 files and deleted data no longer pile up
risk: the store's disk is busy until compaction has caught up, and an import that turned compaction off slows down
steps:
  - action: enable-compaction
