package backup

import "rpp-node/cluster/state/fsm"

// Loss counts what a cluster has and a backup does not, so that a restore or a recovery discards it.
type Loss struct {
	Jobs       int
	Unfinished int // of the Jobs
	Proofs     int // including those of jobs that were unfinished in the backup
	// Unfetched counts the Proofs that are not known to have been fetched. Only the download of a registered
	// circuit's proof counts, because tenants share the other jobs.
	Unfetched int
	Circuits  int
}

func lossOf(backup, present *fsm.State, foreign bool) (l Loss) {
	for j := range present.AllJobs() {
		old, known := backup.Job(j.ID)
		kept := known && standsFor(old, j, foreign)
		if !kept {
			l.Jobs++
		}
		if !kept && j.IsLive() {
			l.Unfinished++
		}
		if j.State != fsm.Released || kept && old.State == fsm.Released && old.Release.ProofDigest == j.Release.ProofDigest {
			continue
		}
		l.Proofs++
		if !j.Fetched {
			l.Unfetched++
		}
	}
	kept := map[[2]string]bool{}
	for _, c := range backup.Circuits("") {
		kept[[2]string{c.Tenant, c.Fingerprint.String()}] = true
	}
	for _, c := range present.Circuits("") {
		if !kept[[2]string{c.Tenant, c.Fingerprint.String()}] {
			l.Circuits++
		}
	}
	return l
}

// standsFor reports whether a backup's job can take the place of a present job with the same ID. The ID depends only on
// the statement, so it is the same for a job that was submitted again, or that another cluster has too.
func standsFor(old, present *fsm.Job, foreign bool) bool {
	if foreign {
		return old.AcceptIndex == present.AcceptIndex && old.AcceptedMS == present.AcceptedMS
	}
	return old.AcceptIndex == present.AcceptIndex || old.State == fsm.Released
}
