package main

import "fmt"

// prefetches counts the places of a kernel that prefetch.
type prefetches int

// line asks for the next line of the rows that the pass names.
func (n *prefetches) line(w arithmetic) {
	i := int(*n)
	*n++
	w.I("PREFETCHT1 (%s)", later)
	w.I("ADDQ pass_laterStep(DI), %s", later)
	w.I("CMPQ %s, pass_laterEnd(DI)", later)
	w.I("JCC %s", w.L(fmt.Sprint("nextRow", i)))
	w.Label(fmt.Sprint("prefetched", i))
}

// finish follows the kernel's return.
func (n *prefetches) finish(w arithmetic) {
	for i := range int(*n) {
		prefetchNextRow(w, i)
	}
}

// prefetchNextRow emits the code outside the loop that moves on to the next row. After the last row, the prefetches
// stay on the pass itself, which is in the cache.
func prefetchNextRow(w arithmetic, i int) {
	back := w.L(fmt.Sprint("prefetched", i))
	w.Label(fmt.Sprint("nextRow", i))
	w.I("MOVQ pass_laterEnd(DI), %s", later)
	w.I("ADDQ pass_laterStride(DI), %s", later)
	w.I("MOVQ %s, pass_laterEnd(DI)", later)
	w.I("SUBQ pass_laterRow(DI), %s", later)
	w.I("DECQ pass_laterRows(DI)")
	w.I("JGT %s", back)
	w.I("MOVQ DI, %s", later)
	w.I("MOVQ $0, pass_laterStep(DI)")
	w.I("MOVQ $-1, pass_laterEnd(DI)")
	w.I("JMP %s", back)
}
