version: 1
name: free-disk-space
title: compress the core dumps on a store's disk
subjects: [tikv]
cures: [disk-full]
refutedBy: a disk that is less than 80% full, or that has no core dumps
effect: the disk has free space again
risk: compression uses CPU and disk I/O; the dumps are kept and can be decompressed
parameters:
  volume: { from: volume, type: path, default: /tidb-data }
steps:
  - check: df --output=pcent {{volume}} | awk 'NR == 2 && $1 + 0 < 80 { exit 1 }'
  - play: disk/compress-dumps.yaml
    describe: compress the core dumps on the data disk
    variables: { volume: "{{volume}}" }
    timeout: 30m
    undo: { play: disk/unpack-dumps.yaml }
