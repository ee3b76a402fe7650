package pipe

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/prover/driver"
	"rpp-node/prover/gpu"
	"rpp-node/prover/shard"
)

// Card is an open GPU, such as a *gpu.Device.
type Card interface {
	shard.Accelerator
	Usage() gpu.Usage
	Wipe()
	Close() error
}

// GPU lets the calls of an engine use a card, one call at a time.
type GPU struct {
	open     func() (Card, error)
	turn     chan Card             // holds the card while no call uses it; the card is nil until it is open
	unusable atomic.Pointer[error] // why calls prove on the CPU, or nil
}

// NewGPU returns a GPU that the first call opens, because a driver may take longer than a client waits for the
// engine's greeting. If open fails, every call tells the error to the client and proves on the CPU.
func NewGPU(open func() (Card, error)) *GPU {
	g := &GPU{open: open, turn: make(chan Card, 1)}
	g.turn <- nil
	return g
}

// closePatience is the time in which a running call must end, and the card must be wiped and closed.
const closePatience = 3 * time.Second

var errGPUHangs = errors.New("the GPU does not respond")

// Close waits until no call uses the card, and closes it. It gives up on a card that hangs, so that the engine can exit.
func (g *GPU) Close() error {
	closed := make(chan error, 1)
	go func() {
		defer close(closed)
		if card := <-g.turn; card != nil {
			closed <- card.Close()
		}
	}()
	select {
	case err := <-closed:
		return err
	case <-time.After(closePatience):
		return errGPUHangs
	}
}

// usable reports whether the call should prefer the GPU. If the engine has an unusable GPU, it tells the client why.
func (c *call) usable() bool {
	if c.GPU == nil {
		return false
	}
	reason := c.GPU.unusable.Load()
	if reason != nil {
		c.notify(driver.OnCPU((*reason).Error()))
	}
	return reason == nil
}

// onGPU waits for the card, and proves with it. The card is wiped afterwards, because the next call may
// never come. A card that has computed a wrong result is not chosen again.
func (c *call) onGPU(client context.Context, prove func(shard.Accelerator) ([]byte, error)) ([]byte, error) {
	var card Card
	select {
	case card = <-c.GPU.turn:
	case <-client.Done():
		return prove(nil) // it ends before its first step, and gives the traces back
	}
	endTurn := sync.OnceFunc(func() { c.GPU.turn <- card })
	defer endTurn()
	if card == nil && c.GPU.unusable.Load() == nil {
		if opened, err := c.GPU.open(); err != nil {
			c.GPU.unusable.Store(&err)
		} else {
			card = opened
		}
	}
	if !c.usable() { // also if the card has failed another call while this call waited
		endTurn()
		return prove(nil)
	}
	defer card.Wipe()
	proof, err := prove(card)
	if errors.Is(err, shard.ErrWrong) {
		c.GPU.unusable.Store(&err)
	}
	if u := card.Usage(); u.Failure != "" || u.Declined != "" {
		c.notify(driver.OnCPU(cmp.Or(u.Failure, u.Declined)))
	}
	return proof, err
}
