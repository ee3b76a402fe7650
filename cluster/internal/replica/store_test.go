package replica

import (
	"crypto/rand"
	"testing"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/prover/container"
	"rpp-node/store"
	"rpp-node/store/artifact"
)

func TestRegisteredJobsReserveTheirLargestProof(t *testing.T) {
	if got, want := owedBytes(5, 2), int64(3<<20+2*container.MaxRegisteredBytes); got != want {
		t.Errorf("%d bytes are reserved, want %d", got, want)
	}
}

// Earlier releases cannot open a store that has a record of version 3.
func TestWitnessesKeepTheirOldRecordUntilTheUpgradeIsFinalised(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	db, err := store.Open(store.Options{Dir: t.TempDir()})
	check(err)
	defer db.Close()
	sealer, err := artifact.NewSealer(make([]byte, artifact.StoreKeyBytes))
	check(err)
	artifacts, err := artifact.New(db, artifact.Options{QuotaBytes: 1 << 30, Now: time.Now, Rand: rand.Reader, Sealer: sealer})
	check(err)
	rep := &Replica{Machine: fsm.NewMachine("cluster", check), Data: db, Artifacts: artifacts}
	rep.Machine.SetVoters(1, []fsm.NodeID{{1}})
	for i, version := range []uint32{fsm.CircuitsVersion - 1, fsm.CircuitsVersion} {
		command, err := fsm.Encode(&fsm.Finalise{Version: version})
		check(err)
		check(rep.Machine.Apply(uint64(2+i), command).(fsm.Result).Err)
		witness := make([]byte, 2*artifact.ChunkBytes+i)
		d := fsm.DigestOf(witness)
		check(rep.StoreWitness(d, witness))
		record, err := db.Get(append([]byte("ar"), d[:]...))
		check(err)
		if want := byte(2 + i); record[0] != want {
			t.Errorf("at log version %d, the record has version %d, want %d", version, record[0], want)
		}
	}
}
