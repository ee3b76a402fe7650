package ptx

import (
	"fmt"
	"strings"
)

var operators = map[string]string{
	"and": "&", "or": "|", "xor": "^",
	"eq": "==", "ne": "!=", "lt": "<", "le": "<=", "gt": ">", "ge": ">=",
}

// logic translates moves, comparisons and operations on bits. It returns "" for other instructions.
func (t *translator) logic(name string) string {
	switch name {
	case "mov":
		return t.move()
	case "cvt":
		from, to, o := t.kind(), t.kind(), t.operands(2)
		return t.write(o[0], widened(o[0], to), fmt.Sprintf("(%s)(%s)%s", to.c(), from.c(), t.read(o[1], widened(o[1], from))))
	case "and", "or", "xor":
		k, o := t.kind(), t.operands(3)
		return t.write(o[0], k, t.read(o[1], k)+operators[name]+t.read(o[2], k))
	case "not":
		k, o := t.kind(), t.operands(2)
		if k == predicate {
			return t.write(o[0], k, "!"+t.read(o[1], k))
		}
		return t.write(o[0], k, "~"+t.read(o[1], k))
	case "setp":
		k, o := t.kind(), t.operands(3)
		if relation := t.take("eq", "ne", "lt", "le", "gt", "ge"); relation != "" {
			return t.write(o[0], predicate, t.read(o[1], k)+operators[relation]+t.read(o[2], k))
		}
	case "selp":
		k, o := t.kind(), t.operands(4)
		return t.write(o[0], k, t.read(o[3], predicate)+" ? "+t.read(o[1], k)+" : "+t.read(o[2], k))
	case "shl", "shr":
		return t.shift(name == "shl")
	case "shf":
		direction, mode := t.take("l", "r"), t.take("wrap", "clamp")
		if direction != "" && mode != "" {
			return t.call("shf_"+direction+"_"+mode, 3)
		}
	case "prmt", "bfe":
		return t.call(name, 3)
	case "bfi", "lop3":
		return t.call(name, 4)
	case "brev", "clz", "popc":
		return t.call(name, 1)
	}
	return ""
}

// move translates mov, which can also split a register into a vector, or join a vector.
func (t *translator) move() string {
	k, o := t.kind(), t.operands(2)
	var parts []string
	switch {
	case o[0].vector != nil:
		part := kind{bits: k.bits / len(o[0].vector)}
		for i, v := range o[0].vector {
			parts = append(parts, t.write(v, part, fmt.Sprintf("%s >> %d", t.read(o[1], k), i*part.bits)))
		}
		return strings.Join(parts, "; ")
	case o[1].vector != nil:
		part := kind{bits: k.bits / len(o[1].vector)}
		for i, v := range o[1].vector {
			parts = append(parts, fmt.Sprintf("(u64)%s << %d", t.read(v, part), i*part.bits))
		}
		return t.write(o[0], k, strings.Join(parts, " | "))
	}
	return t.write(o[0], k, t.read(o[1], k))
}

// shift translates a shift. Unlike in C, an amount beyond the width shifts everything out.
func (t *translator) shift(left bool) string {
	k, o := t.kind(), t.operands(3)
	value, amount := t.read(o[1], k), t.read(o[2], word)
	direction, beyond := ">>", "0"
	if left {
		direction = "<<"
	} else if k.signed {
		beyond = fmt.Sprintf("%s >> %d", value, k.bits-1)
	}
	return t.write(o[0], k, fmt.Sprintf("%s >= %d ? %s : %s %s %[1]s", amount, k.bits, beyond, value, direction))
}

// call translates an instruction that a function in kernel.h implements for unsigned words.
// Only bfe also has a function for 64 bits.
func (t *translator) call(function string, inputs int) string {
	k, o := t.kind(), t.operands(1+inputs)
	if k != word && (function != "bfe" || k != kind{bits: 64}) {
		t.unknown()
	}
	args := []string{t.read(o[1], k)}
	for _, input := range o[2:] {
		args = append(args, t.read(input, word))
	}
	return t.write(o[0], k, fmt.Sprintf("%s(%s)", function, strings.Join(args, ", ")))
}
