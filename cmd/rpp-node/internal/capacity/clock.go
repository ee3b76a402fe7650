package capacity

import (
	"container/heap"
	"time"
)

// clock is virtual: it jumps to what happens next.
type clock struct {
	now    time.Duration
	count  int
	events events
}

type event struct {
	at    time.Duration
	order int
	do    func()
}

type events []event

func (e events) Len() int      { return len(e) }
func (e events) Swap(i, j int) { e[i], e[j] = e[j], e[i] }
func (e *events) Push(x any)   { *e = append(*e, x.(event)) }

func (e events) Less(i, j int) bool {
	return e[i].at < e[j].at || e[i].at == e[j].at && e[i].order < e[j].order
}

func (e *events) Pop() any {
	last := (*e)[len(*e)-1]
	*e = (*e)[:len(*e)-1]
	return last
}

// epoch is any time but the zero one, which means never to a scheduler.
var epoch = time.Unix(1e9, 0)

func (c *clock) time() time.Time { return epoch.Add(c.now) }

func (c *clock) at(t time.Duration, do func()) {
	c.count++
	heap.Push(&c.events, event{max(t, c.now), c.count, do})
}

func (c *clock) after(d time.Duration, do func()) { c.at(c.now+d, do) }

// advance does the next thing, if there is one.
func (c *clock) advance() bool {
	if len(c.events) == 0 {
		return false
	}
	e := heap.Pop(&c.events).(event)
	c.now = e.at
	e.do()
	return true
}
