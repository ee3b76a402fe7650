package device

import (
	"errors"
	"sync/atomic"
	"time"

	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/registered"
)

// An idle device can begin a group task while the worker is still receiving the witness (see engine.Job.Prepare). The
// worker passes the unfinished memory file, and then says how much of it has arrived:
//
//	worker -> device   Prepare   with the memory file
//	worker -> device   Arrived   repeatedly; the whole size only when the worker has checked the digest
//	worker -> device   Task      as usual; it continues with the prepared participant state
//
// The device answers neither message. If any other request comes before the last Arrived, or if the preparation fails
// for any reason, the device drops the state, and the task begins from nothing.

// Prepare announces a group task whose witness is still arriving in the memory file that SendFile has passed.
type Prepare struct {
	ID   uint64 // from the same sequence as the IDs of tasks
	Rank uint8
	Cut  Cut // with the shares of all participants, also for a helper
	Spec []byte
}

// Arrived says how many bytes of the witness of a Prepare the device may read.
type Arrived struct {
	ID    uint64
	Bytes int64
}

func (*Prepare) kind() Kind { return KindPrepare }
func (*Arrived) kind() Kind { return KindArrived }

var errAbandoned = errors.New("device: the witness will not arrive")

// arrival implements engine.Arrival for a Prepare. The goroutine that reads the input calls advance and end.
type arrival struct {
	id      uint64
	bytes   atomic.Int64
	ended   atomic.Bool   // another request has followed, so no further bytes will be announced
	changed chan struct{} // capacity 1
}

func newArrival(id uint64) *arrival { return &arrival{id: id, changed: make(chan struct{}, 1)} }

// advance applies a message, unless it is for another preparation. It does nothing for a nil arrival.
func (a *arrival) advance(m *Arrived) {
	if a != nil && a.id == m.ID {
		a.bytes.Store(m.Bytes)
		a.wake()
	}
}

// end does nothing for a nil arrival.
func (a *arrival) end() {
	if a != nil {
		a.ended.Store(true)
		a.wake()
	}
}

func (a *arrival) wake() {
	select {
	case a.changed <- struct{}{}:
	default:
	}
}

// Await implements engine.Arrival.
func (a *arrival) Await(n int64) error {
	for ; ; <-a.changed {
		ended := a.ended.Load() // It is read first, because the last bytes are announced before the end.
		if a.bytes.Load() >= n {
			return nil
		}
		if ended {
			return errAbandoned
		}
	}
}

// Due implements engine.Arrival.
func (a *arrival) Due() bool { return a.ended.Load() }

// timedArrival adds up the time in which the device waits for bytes.
type timedArrival struct {
	*arrival
	now    func() time.Time
	waited time.Duration
}

func (a *timedArrival) Await(n int64) error {
	defer func(began time.Time) { a.waited += a.now().Sub(began) }(a.now())
	return a.arrival.Await(n)
}

// prepare handles a Prepare.
func (s *server) prepare(m *Prepare, a *arrival) error {
	t := &Task{ID: m.ID, Spec: m.Spec, Cut: m.Cut, WitnessInFile: true}
	release, err := s.openWitness(t)
	if err != nil {
		return err
	}
	s.stateWitnessReleases = append(s.stateWitnessReleases, release)
	meter, timed := newMeter(s.o.Now), &timedArrival{arrival: a, now: s.o.Now}
	if err := s.loadArriving(t, int(m.Rank), timed); err != nil {
		s.releaseState()
		return nil
	}
	usage := meter.end()
	usage.Wall = max(usage.Wall-timed.waited, 0)
	s.stateSpecID, s.prepared = spec.IDOf(m.Spec), &usage
	return nil
}

// loadArriving loads the participant state, if the device has the key and the memory to read the witness in place.
func (s *server) loadArriving(t *Task, rank int, a engine.Arrival) error {
	sp, err := spec.Decode(t.Spec)
	if err != nil {
		return err
	}
	k, _ := s.lookUpKey(sp)
	circuit, isCircuit := k.(circuitKey)
	if !isCircuit || s.gpu != nil {
		return engine.ErrNotPrepared
	}
	if err := registered.AwaitOutline(t.Witness, a); err != nil {
		return err
	}
	o := s.engineOptions(nil /* begin */)
	o.Device = s.circuitCPU()
	t.Role = Helps // Every participant of a group plans its memory alike.
	if inPlace := s.planMemory(t, k, &o); !inPlace {
		return engine.ErrNotPrepared
	}
	s.needsWipe = s.needsWipe || circuit.Hides()
	s.joinGroup(t.Cut, &o)
	return circuit.LoadArriving(sp, t.Witness, rank, a, o)
}
