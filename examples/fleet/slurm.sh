#!/bin/bash
# One search in 16 shards: sbatch slurm.sh, and then: orrery merge shards/*/*.search.json
#SBATCH --job-name=orrery
#SBATCH --array=1-16
#SBATCH --cpus-per-task=8
#SBATCH --mem-per-cpu=512M
#SBATCH --time=08:00:00
#SBATCH --requeue
set -u
npx orrery search designs/shop.ts --seed nightly --schedules 100000 --jobs "$SLURM_CPUS_PER_TASK" \
  --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" --out "shards/$SLURM_ARRAY_TASK_ID"
code=$?
# Exit codes 1 and 3 report findings and must not fail the job.
case $code in 0 | 1 | 3) ;; *) exit $code ;; esac
