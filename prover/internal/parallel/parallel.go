package parallel

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// Each calls do for 0 to n-1, on as many goroutines as there are processors, and returns when
// all calls have.
func Each(n int, do func(i int)) {
	workers := min(n, runtime.GOMAXPROCS(0))
	if workers < 2 {
		for i := range n {
			do(i)
		}
		return
	}
	var next atomic.Int64
	var all sync.WaitGroup
	for range workers {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	all.Wait()
}

// Chunks calls do for [0, n) in pieces of size, the last of which may be shorter.
func Chunks(n, size int, do func(from, to int)) {
	Each((n+size-1)/size, func(i int) { do(i*size, min((i+1)*size, n)) })
}

// Loop calls body over disjoint ranges that cover [0, n), possibly at the same time, and returns when all calls have.
type Loop = func(n int, body func(from, to int))

// On returns the loop that gives an equal range to each of so many goroutines. Below two workers, it runs on the
// caller's goroutine.
func On(workers int) Loop {
	return func(n int, body func(from, to int)) {
		parts := min(workers, n)
		if parts < 2 {
			body(0, n)
			return
		}
		var all sync.WaitGroup
		for k := range parts {
			all.Go(func() { body(k*n/parts, (k+1)*n/parts) })
		}
		all.Wait()
	}
}

// Blocks has a loop call body over ranges that cover [0, n) and begin at multiples of size.
func Blocks(loop Loop, n, size int, body func(from, to int)) {
	loop((n+size-1)/size, func(a, b int) { body(a*size, min(b*size, n)) })
}

// FirstError has a loop call check for 0 to n-1, and returns the lowest i whose call fails, with its error. Calls that
// may run at the same time get different numbers below n as worker. A nil loop makes the calls in order.
func FirstError(loop Loop, n int, check func(worker, i int) error) (int, error) {
	if loop == nil {
		loop = On(1)
	}
	errs := make([]error, n)
	loop(n, func(from, to int) {
		for i := from; i < to; i++ {
			if errs[i] = check(from, i); errs[i] != nil {
				return
			}
		}
	})
	for i, err := range errs {
		if err != nil {
			return i, err
		}
	}
	return n, nil
}
