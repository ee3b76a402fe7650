package pipe

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"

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
	turn     chan Card             // holds the card while no call uses it
	unusable atomic.Pointer[error] // why calls prove on the CPU, or nil
}

// NewGPU takes over the result of opening a card. After an error, every call tells it to the client
// and proves on the CPU.
func NewGPU(card Card, err error) *GPU {
	g := new(GPU)
	if err != nil {
		g.unusable.Store(&err)
		return g
	}
	g.turn = make(chan Card, 1)
	g.turn <- card
	return g
}

// Close waits until no call uses the card, and closes it.
func (g *GPU) Close() error {
	if g.turn == nil {
		return nil
	}
	return (<-g.turn).Close()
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
	defer func() {
		card.Wipe()
		c.GPU.turn <- card
	}()
	proof, err := prove(card)
	if errors.Is(err, shard.ErrWrong) {
		c.GPU.unusable.Store(&err)
	}
	if u := card.Usage(); u.Failure != "" || u.Declined != "" {
		c.notify(driver.OnCPU(cmp.Or(u.Failure, u.Declined)))
	}
	return proof, err
}
