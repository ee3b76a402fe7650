package incidents

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
)

// recheckJobs limits how many proofs are rechecked concurrently, because the voters have other work.
const recheckJobs = 4

// Recheck makes every voter verify the proofs that an incident covers, as if they had just come from a worker. The
// voters ignore their earlier results.
func (svc *Service) Recheck(ctx context.Context, caller api.Caller, req *rppv1.RecheckRequest, send func(*rppv1.RecheckResponse) error) error {
	if err := svc.Commit.Linearize(ctx); err != nil {
		return err
	}
	incident, err := svc.find(req.Id)
	if err != nil {
		return err
	}
	jobs := svc.Machine.ReleasedSince(incident.Family, incident.SinceMS)
	check, err := svc.recheckAll(ctx, jobs, send)
	if err != nil {
		return err
	}
	details := []string{
		"family", incident.Family, "proofs", fmt.Sprint(check.Proofs), "unchecked", fmt.Sprint(check.Unchecked), "suspects", fmt.Sprint(len(check.Suspects)),
	}
	if strings.HasPrefix(req.Id, frozenPrefix) {
		svc.Recorder.Record(caller, "incident.recheck", req.Id, details...)
	} else {
		note := fsm.NewAuditNote("incident.recheck", req.Id, details...)
		if _, err := svc.Commit.Finish(ctx, caller, &fsm.RecordCheck{ID: req.Id, RecheckResult: check}, note, nil); err != nil {
			return err
		}
	}
	if incident, err = svc.find(req.Id); err != nil {
		return err
	}
	if incident.CheckedMS == 0 {
		incident.RecheckResult, incident.CheckedMS = check, svc.Self.Now().UnixMilli()
	}
	total := uint32(len(jobs))
	return send(&rppv1.RecheckResponse{Done: total, Total: total, Incident: svc.message(incident)})
}

// verdict is the result of rechecking one released proof.
type verdict struct {
	job     *fsm.Job
	answers int // voters that gave an answer
	suspect *rppv1.Suspect
}

func (svc *Service) recheckAll(ctx context.Context, jobs []*fsm.Job, send func(*rppv1.RecheckResponse) error) (check fsm.RecheckResult, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	work, done := make(chan *fsm.Job), make(chan verdict)
	var workers sync.WaitGroup
	for range recheckJobs {
		workers.Go(func() {
			for j := range work {
				select {
				case done <- svc.recheckJob(ctx, j):
				case <-ctx.Done():
				}
			}
		})
	}
	defer workers.Wait()
	go func() {
		defer close(work)
		for _, j := range jobs {
			select {
			case work <- j:
			case <-ctx.Done():
				return
			}
		}
	}()
	defer cancel() // must run before workers.Wait
	for k := range jobs {
		var v verdict
		select {
		case v = <-done:
		case <-ctx.Done():
			return check, ctx.Err()
		}
		if v.answers == 0 {
			check.Unchecked++
		} else {
			check.Proofs++
		}
		if v.suspect != nil && len(check.Suspects) < fsm.MaxSuspects {
			check.Suspects = append(check.Suspects, v.job.ID)
		}
		if err := send(&rppv1.RecheckResponse{Done: uint32(k + 1), Total: uint32(len(jobs)), Suspect: v.suspect}); err != nil {
			return check, err
		}
	}
	return check, nil
}

// recheckJob asks every voter to verify a released proof again.
func (svc *Service) recheckJob(ctx context.Context, j *fsm.Job) verdict {
	v := verdict{job: j}
	d := j.Release.ProofDigest
	file, err := svc.Replica.Proof(ctx, d)
	if err != nil {
		svc.Self.Log.Warn("cannot recheck a released proof because its file is unavailable", "target", "plonky3", "family", j.Family, "job", j.ID, "epoch", j.Epoch, "error", err)
		return v
	}
	for _, voter := range svc.Commit.Voters() {
		_, err := svc.Receipts.Receipt(ctx, voter, majority.ReceiptRequest{Job: j.ID, File: file, Digest: d})
		if fault.Is(err, fault.CodeOverload) { // A request for the stored copy waits for memory instead.
			_, err = svc.Receipts.Receipt(ctx, voter, majority.ReceiptRequest{Job: j.ID, Digest: d})
		}
		var rejection *majority.Rejection
		switch {
		case err == nil:
			v.answers++
		case errors.As(err, &rejection):
			v.answers++
			if v.suspect == nil {
				svc.Telemetry.FalseRelease(j, rejection.Code)
				v.suspect = &rppv1.Suspect{
					Job: j.ID[:], ProofDigest: d[:], Voter: svc.View.NameOf(voter.String()), Code: rejection.Code, Reason: rejection.Reason,
					Assembler: svc.View.NameOf(j.Release.Assembler.String()),
				}
			}
		default:
			svc.Self.Log.Warn("a voter failed to recheck a proof", "target", "plonky3", "voter", voter, "family", j.Family, "job", j.ID, "epoch", j.Epoch, "error", err)
		}
	}
	return v
}
