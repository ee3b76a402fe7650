package worker

import (
	"bytes"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/prover/definition/spec"
)

// preparing is a device that notes what it is told about an arriving witness.
type preparing struct {
	*fake
	mu        sync.Mutex
	announced []int64
	released  bool
}

func (d *preparing) Prepare(*Task, uint8) Preparation { return d }

func (d *preparing) Arrived(bytes int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.announced = append(d.announced, bytes)
}

func (d *preparing) Release() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.released = true
}

func TestDeviceLearnsOfTheLastByteOnlyIfTheWitnessIsRight(t *testing.T) {
	const half = announcedBytesMin
	witness, last := bytes.Repeat([]byte{1}, 2*half), &internalv1.Piece{Last: true}
	rows := func(b []byte) *internalv1.Piece { return &internalv1.Piece{Data: bytes.Clone(b)} }
	wrong := make([]byte, half)
	// These pieces replace the first half, whose wrong bytes the device has read.
	var panels []*internalv1.Piece
	for offset := int64(0); offset < 2*half; offset += half / 8 {
		panels = append(panels, &internalv1.Piece{Data: bytes.Clone(witness[:half/8]), Extent: &internalv1.Extent{Offset: offset, Run: half / 8, Stride: half / 8}})
	}
	for name, c := range map[string]struct {
		second, coordinator []*internalv1.Piece
		announced           []int64
		released, runs      bool
	}{
		"a right witness":  {[]*internalv1.Piece{rows(witness[:half])}, []*internalv1.Piece{rows(witness[half:]), last}, []int64{half, 2 * half}, false, true},
		"a wrong half":     {[]*internalv1.Piece{rows(wrong)}, []*internalv1.Piece{rows(witness[half:]), last}, []int64{half}, true, false},
		"a truncated half": {[]*internalv1.Piece{rows(witness[:half])}, []*internalv1.Piece{last}, []int64{half}, true, false},
		"replaced rows":    {[]*internalv1.Piece{rows(wrong)}, append(panels, last), []int64{half}, true, true},
	} {
		dev := new(preparing)
		peers := &earlierPeers{answers: map[string][]*internalv1.Piece{"second": append([]*internalv1.Piece{{}}, c.second...), "coordinator": c.coordinator}}
		peers.delay = time.Millisecond
		bubbleWith(t, func(c *Config) {
			dev.fake = c.Devices[0].(*fake)
			dev.takes = time.Hour
			c.Circuits, c.Peers, c.Devices = anyCircuit{}, peers, []Device{dev}
		}, func(r *rig) {
			g := thirdOfFour(1)
			s, _ := spec.Decode(g.Spec)
			s.Witness = blake3.Sum256(witness)
			id := s.ID()
			g.Spec, g.Job, g.WitnessDigest, g.WitnessBytes = s.Encode(), id[:], s.Witness[:], uint64(len(witness))
			r.connect().grant(g)
			go r.ServePeer(r.t.Context(), [32]byte{0}, newScripted(func(*internalv1.Piece) []*internalv1.Piece { return nil }, &internalv1.Piece{Seat: g.Fence}))
			time.Sleep(workerstate.PeerTimeout + time.Second)
			synctest.Wait()
			dev.mu.Lock()
			defer dev.mu.Unlock()
			if begun, _ := dev.count(); !slices.Equal(dev.announced, c.announced) || dev.released != c.released || (begun > 0) != c.runs {
				r.t.Errorf("%s: the device is told of %v, released=%t, and has begun %d tasks", name, dev.announced, dev.released, begun)
			}
		})
	}
}

func TestStateThatReadsTheWitnessEndsWithTheJob(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		g, state := tableGrant(r.t, 1), new(tableOwnedWitness)
		startHelper(r, leader, g).KeepsState(state)
		leader.revoke(workerstate.FenceOf(g.Fence), false)
		if synctest.Wait(); state.released.Load() {
			r.t.Error("the state is released before a takeover could use it")
		}
		leader.send(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Revoke{Revoke: &internalv1.Revoke{Fence: g.Fence, JobEnded: true}}})
		if synctest.Wait(); !state.released.Load() {
			r.t.Error("the state outlives its job")
		}
	})
}

func TestPiecesGrowOnlyOnAQuickLinkWithALongPayload(t *testing.T) {
	for _, c := range []struct {
		payload int64
		took    time.Duration
		want    int
	}{{1 << 30, time.Millisecond, 1 << 20}, {1 << 30, time.Second, 256 << 10}, {16 << 20, time.Millisecond, 256 << 10}} {
		size := newPieceSize(c.payload)
		for range 5 {
			size.record(c.took)
		}
		if size.bytes != c.want {
			t.Errorf("%+v: a piece has %d bytes", c, size.bytes)
		}
	}
}
