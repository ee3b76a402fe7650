package ptx

import (
	"fmt"
	"strings"
)

// memory translates the instructions that access memory. It returns "" for other instructions.
//
// An address in shared memory is an offset into the block's memory. Every other address is a pointer of this process.
func (t *translator) memory(name string) string {
	switch name {
	case "ld", "ldu", "st":
		return t.transfer(name == "st")
	case "atom":
		return t.atomic()
	case "cvta":
		k, o, sign := t.kind(), t.operands(2), "+"
		if t.take("to") != "" {
			sign = "-"
		}
		if t.take("global", "const", "local", "shared") == "shared" {
			return t.write(o[0], k, t.read(o[1], k)+sign+"(u64)t->shared")
		}
		return t.write(o[0], k, t.read(o[1], k))
	}
	return ""
}

// pointer returns the code that checks an address, and declares the pointer p to n values there.
func (t *translator) pointer(o operand, space string, k kind, n int) string {
	if !o.address || o.symbol == nil || o.space != "reg" && o.space != space || k == predicate {
		t.refuse("%s needs an address in its state space", t.in.operation)
	}
	o.address = false
	as, bytes := kind{bits: 64}, n*k.bits/8
	if space == "shared" && o.bits == 32 {
		as = word
	}
	code := "u64 a = " + t.read(o, as) + "; "
	if space == "shared" {
		code += fmt.Sprintf("SHARED(a, %d); ", bytes)
	}
	if bytes > 4 && space != "param" {
		code += fmt.Sprintf("ALIGNED(a, %d); ", bytes)
	}
	return code + fmt.Sprintf("%s *p = (void *)a", k.c())
}

// transfer translates a load or a store.
func (t *translator) transfer(store bool) string {
	k, o := t.kind(), t.operands(2)
	space := t.take("global", "shared", "local", "const", "param")
	t.take("volatile", "nc")
	registers, address := o[0], o[1]
	if store {
		registers, address = address, registers
	}
	values := []operand{registers}
	if v := t.take("v2", "v4"); v != "" {
		if values = registers.vector; v != fmt.Sprint("v", len(values)) {
			t.refuse("the vector does not match %s", t.in.operation)
		}
	}
	if store && (space == "const" || space == "param") {
		t.unknown()
	}
	code := []string{t.pointer(address, space, k, len(values))}
	for i, v := range values {
		if store {
			code = append(code, fmt.Sprintf("p[%d] = %s", i, t.read(v, widened(v, k))))
		} else {
			code = append(code, t.write(v, widened(v, k), fmt.Sprintf("p[%d]", i)))
		}
	}
	switch bytes := len(values) * k.bits / 8; {
	case space != "global" && space != "":
	case store:
		t.pending.stored += bytes
	case t.byColumn[address.symbol]:
		t.pending.loaded += bytes
	default:
		t.pending.common += bytes
	}
	return strings.Join(code, "; ")
}

// atomics has the value that each atomic operation stores, given the old value and the operand b.
var atomics = map[string]string{
	"exch": "b", "add": "old + b", "and": "old & b", "or": "old | b", "xor": "old ^ b", "min": "old < b ? old : b", "max": "old > b ? old : b",
}

// atomic translates an atomic operation, which needs no lock because only one thread runs at a time.
func (t *translator) atomic() string {
	k, o := t.kind(), t.operands(3)
	space := t.take("global", "shared")
	value, ok := atomics[t.take("exch", "add", "and", "or", "xor", "min", "max")]
	if !ok {
		t.unknown()
	}
	t.atomics = true
	return fmt.Sprintf("%s; %s old = *p, b = %s; *p = %s; %s", t.pointer(o[1], space, k, 1), k.c(), t.read(o[2], k), value, t.write(o[0], k, "old"))
}
