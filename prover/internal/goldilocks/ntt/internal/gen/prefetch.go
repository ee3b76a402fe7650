package main

import "fmt"

// prefetch emits prefetch number i of a loop, which asks for the next line of the rows that the pass names.
func prefetch(w arithmetic, i int) {
	w.I("PREFETCHT1 (%s)", later)
	w.I("ADDQ pass_laterStep(DI), %s", later)
	w.I("CMPQ %s, pass_laterEnd(DI)", later)
	w.I("JCC %s", w.L(fmt.Sprint("nextRow", i)))
	w.Label(fmt.Sprint("prefetched", i))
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
