package verify

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/internal/leader/majority"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/memorytable"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

// slowVoters reports the content of every file that it is asked about, and answers one call for each value on answer.
type slowVoters struct {
	asked  chan string
	answer chan struct{}
}

func (v slowVoters) Receipt(_ context.Context, _ fsm.NodeID, request majority.ReceiptRequest) (fsm.Receipt, error) {
	v.asked <- string(request.File)
	<-v.answer
	return fsm.Receipt{}, nil
}

func TestSlowProofsOfOneTenantDoNotStopOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const backlog = 40
		voters := slowVoters{make(chan string, 2*backlog), make(chan struct{})}
		defer close(voters.answer)
		fair, failed := &FairReceipts{Voters: voters}, make(chan error, 2*backlog)
		ask := func(tenant string, voter byte) {
			go func() {
				if _, err := fair.inTurn(t.Context(), tenant, fsm.NodeID{voter}, majority.ReceiptRequest{File: []byte(tenant)}); err != nil {
					failed <- err
				}
			}()
			synctest.Wait()
		}
		want := func(what string, tenants ...string) {
			t.Helper()
			var got []string
			for synctest.Wait(); len(voters.asked) > 0; {
				got = append(got, <-voters.asked)
			}
			if !slices.Equal(got, tenants) {
				t.Errorf("%s: the voters were asked for %q, want %q", what, got, tenants)
			}
		}
		for range backlog {
			ask("loud", 1)
		}
		want("a backlog", slices.Repeat([]string{"loud"}, registeredRequestsMax)...)
		ask("", 1)
		want("a built-in family", "")
		ask("quiet", 2)
		want("another voter", "quiet")
		ask("quiet", 1)
		for _, next := range []string{"loud", "quiet"} {
			voters.answer <- struct{}{}
			want("after an answer", next)
		}
		time.Sleep(turnTimeout) // in virtual time
		synctest.Wait()
		if n := len(failed); n != backlog-registeredRequestsMax-1 || !fault.Is(<-failed, fault.CodeOverload) {
			t.Errorf("%d calls gave up waiting", n)
		}
	})
}

func TestFrozenVoterKeepsFewProofsInMemory(t *testing.T) {
	const bytes = residentBytes + 3*(loadedRegisteredBytes+loadedBuiltInBytes)
	memorytable.Check(t, "proofs that wait for three voters", bytes, bytes)
	synctest.Test(t, func(t *testing.T) {
		const count, proofBytes = 100, 1 << 20
		voters := slowVoters{make(chan string, count), make(chan struct{})}
		defer close(voters.answer)
		fair, file := &FairReceipts{Voters: voters}, make([]byte, proofBytes)
		var refused atomic.Int64
		for range count {
			go func() {
				if _, err := fair.inTurn(t.Context(), "", fsm.NodeID{1}, majority.ReceiptRequest{File: file}); fault.Is(err, fault.CodeOverload) {
					refused.Add(1)
				}
			}()
			synctest.Wait()
		}
		if asked := len(voters.asked); asked != residentBytes/proofBytes || asked+int(refused.Load()) != count {
			t.Errorf("%d requests keep their files, and %d were refused", asked, refused.Load())
		}
	})
}

func TestProofsAreReadFromTheDiskInTurn(t *testing.T) {
	db, err := store.Open(store.Options{Dir: t.TempDir(), CacheBytes: 1 << 20, MemTableBytes: 1 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	artifacts, err := artifact.New(db, artifact.Options{QuotaBytes: 1 << 30, Now: time.Now})
	if err != nil {
		t.Fatal(err)
	}
	digest, err := artifacts.Put(artifact.Proof, []byte("proof"))
	if err != nil {
		t.Fatal(err)
	}
	const loadedCountMax = loadedBuiltInBytes / loadedBytesMin
	const count = 3 * loadedCountMax
	voters := slowVoters{make(chan string, count), make(chan struct{})}
	fair := &FairReceipts{Voters: voters, Artifacts: artifacts}
	if _, err := fair.inTurn(t.Context(), "", fsm.NodeID{1}, majority.ReceiptRequest{Digest: fsm.Digest{1}}); !errors.Is(err, majority.ErrProofLost) {
		t.Errorf("a missing proof: %v", err)
	}
	fair.queueOf(fsm.NodeID{1}).loadedRegistered.Try(share.Privileged, loadedRegisteredBytes) // Built-in families do not need it.
	results := make(chan error)
	for range count {
		go func() {
			_, err := fair.inTurn(t.Context(), "", fsm.NodeID{1}, majority.ReceiptRequest{Digest: fsm.Digest(digest)})
			results <- err
		}()
	}
	for answered := range count {
		voters.answer <- struct{}{}
		if err := <-results; err != nil || len(voters.asked) > answered+1+loadedCountMax {
			t.Errorf("%d proofs were read after %d answers: %v", len(voters.asked), answered+1, err)
		}
	}
	for range count {
		if file := <-voters.asked; file != "proof" {
			t.Errorf("the voter got the file %q", file)
		}
	}
}
