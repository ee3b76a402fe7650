package share

import (
	"context"
	"slices"
	"sync"
)

// A Budget is an amount of memory for which its users wait in order. Each party but Privileged gets at most half of Size,
// or one claim if that is more. It is safe for concurrent use.
type Budget struct {
	// Size is granted in order, so small claims cannot starve a large one. A claim above Size counts as Size.
	Size int64
	// Spare is a further amount for small claims, so that they need not wait behind large ones.
	Spare int64

	mu        sync.Mutex // guards the fields below, and those of every Claim
	used      Pool       // only a counter; it includes usedSpare
	usedSpare int64
	waiting   []*Claim
}

// A Claim is a part of a Budget that is held or awaited.
type Claim struct {
	budget  *Budget
	party   string
	bytes   int64
	granted func(*Claim)
	held    bool
	spare   bool // it is held in Budget.Spare
}

// Claim asks for bytes without blocking. It calls granted, at once or later, when they are held. That function runs under
// the budget's lock, so it must neither block nor call the budget. The claim must be released even if it is never granted.
func (b *Budget) Claim(party string, bytes int64, granted func(*Claim)) *Claim {
	c := &Claim{budget: b, party: party, bytes: min(bytes, b.Size), granted: granted}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.waiting = append(b.waiting, c)
	b.grant()
	return c
}

// Wait returns a claim when it is held, or the error of ctx. It succeeds despite an ended ctx if the bytes are free.
func (b *Budget) Wait(ctx context.Context, party string, bytes int64) (*Claim, error) {
	granted := make(chan struct{})
	c := b.Claim(party, bytes, func(*Claim) { close(granted) })
	select {
	case <-granted:
	case <-ctx.Done():
	}
	if !c.keepIfHeld() {
		return nil, ctx.Err()
	}
	return c, nil
}

// Try returns a claim that is held, or nil if the claim would have to wait.
func (b *Budget) Try(party string, bytes int64) *Claim {
	c := b.Claim(party, bytes, func(*Claim) {})
	if !c.keepIfHeld() {
		return nil
	}
	return c
}

// ExceedsShare reports whether a party's own claims keep it from getting further bytes.
func (b *Budget) ExceedsShare(party string, bytes int64) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.exceedsShare(party, bytes)
}

func (b *Budget) exceedsShare(party string, bytes int64) bool {
	held := b.used.Held(party)
	return party != Privileged && held > 0 && held+bytes > b.Size/2
}

// fitsSpare reports whether a claim is small enough for the spare amount, and finds room there.
func (b *Budget) fitsSpare(c *Claim) bool {
	total := c.bytes
	if c.party != Privileged {
		total += b.used.Held(c.party)
	}
	return total <= b.Spare/modestCount && b.usedSpare+c.bytes <= b.Spare
}

// grant serves the waiting claims that may proceed. The caller holds mu.
func (b *Budget) grant() {
	blocked := false // an earlier claim waits for room in Size
	b.waiting = slices.DeleteFunc(b.waiting, func(c *Claim) bool {
		if b.exceedsShare(c.party, c.bytes) {
			return false
		}
		blocked = blocked || b.used.Used()-b.usedSpare+c.bytes > b.Size
		if blocked && !b.fitsSpare(c) {
			return false
		}
		c.held = true
		c.spare = blocked
		c.count(c.bytes)
		c.granted(c)
		return true
	})
}

// count adds bytes to what the budget has granted for c. The caller holds mu.
func (c *Claim) count(bytes int64) {
	c.budget.used.add(c.party, bytes)
	if c.spare {
		c.budget.usedSpare += bytes
	}
}

// keepIfHeld withdraws a claim that still waits, and reports whether the claim is held.
func (c *Claim) keepIfHeld() bool {
	c.budget.mu.Lock()
	held := c.held
	c.budget.mu.Unlock()
	if !held {
		c.Release()
	}
	return held
}

// Shrink gives back what a held claim has beyond the given bytes. It does nothing if c is nil.
func (c *Claim) Shrink(bytes int64) {
	if c == nil {
		return
	}
	c.budget.mu.Lock()
	defer c.budget.mu.Unlock()
	if c.held && bytes < c.bytes {
		c.count(bytes - c.bytes)
		c.bytes = bytes
		c.budget.grant()
	}
}

// Release gives the bytes back, or ends the wait for them. It does nothing if c is nil or already released.
func (c *Claim) Release() {
	if c == nil {
		return
	}
	b := c.budget
	b.mu.Lock()
	defer b.mu.Unlock()
	if c.held {
		c.held = false
		c.count(-c.bytes)
	} else {
		b.waiting = slices.DeleteFunc(b.waiting, func(other *Claim) bool { return other == c })
	}
	b.grant()
}
