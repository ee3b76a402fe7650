package ptx

import "fmt"

// arithmetic translates sums, products and quotients. It returns "" for other instructions.
func (t *translator) arithmetic(name string) string {
	switch name {
	case "add", "addc", "sub", "subc":
		k, o := t.kind(), t.operands(3)
		return t.sum(o[0], k, t.read(o[1], k), name[:3] == "sub", t.read(o[2], k), len(name) == 4)
	case "mul":
		o := t.operands(3)
		product, k := t.product(o[1], o[2])
		return t.write(o[0], k, product)
	case "mad", "madc":
		o := t.operands(4)
		product, k := t.product(o[1], o[2])
		return t.sum(o[0], k, product, false, t.read(o[3], k), name == "madc")
	case "div", "rem":
		// The result of a division by zero is unspecified, and the kernel continues.
		k, o := t.kind(), t.operands(3)
		return t.write(o[0], k, fmt.Sprintf("%s ? %s %s %[1]s : POISON", t.read(o[2], k), t.read(o[1], k), map[string]string{"div": "/", "rem": "%"}[name]))
	case "min", "max":
		k, o := t.kind(), t.operands(3)
		return t.write(o[0], k, fmt.Sprintf("%s %s %s ? %[1]s : %[3]s", t.read(o[1], k), map[string]string{"min": "<", "max": ">"}[name], t.read(o[2], k)))
	case "neg":
		k, o := t.kind(), t.operands(2)
		return t.write(o[0], k, "-"+t.read(o[1], k))
	case "abs":
		k, o := t.kind(), t.operands(2)
		return t.write(o[0], k, fmt.Sprintf("%s < 0 ? -%[1]s : %[1]s", t.read(o[1], k)))
	}
	return ""
}

// product returns the low half, the high half or the whole of a product, and its type.
func (t *translator) product(a, b operand) (string, kind) {
	k := t.kind()
	wide := kind{2 * k.bits, k.signed}
	whole := fmt.Sprintf("(%s)%s * %s", wide.c(), t.read(a, k), t.read(b, k))
	switch t.take("lo", "hi", "wide") {
	case "lo":
		return fmt.Sprintf("(%s * %s)", t.read(a, k), t.read(b, k)), k
	case "hi":
		return fmt.Sprintf("(%s >> %d)", whole, k.bits), k
	case "":
		t.unknown()
	}
	return "(" + whole + ")", wide
}

// sum adds or subtracts. The carry flag holds the carry of a sum, or the borrow of a difference.
func (t *translator) sum(to operand, k kind, a string, subtract bool, b string, carryIn bool) string {
	sign, carry := "+", "0"
	if subtract {
		sign = "-"
	}
	if carryIn {
		carry = "carry"
	}
	if t.take("cc") == "" {
		return t.write(to, k, fmt.Sprintf("(u%d)%s %s (u%[1]d)%[4]s %[3]s %[5]s", k.bits, a, sign, b, carry))
	}
	return fmt.Sprintf("u%d s = (u%[1]d)(u%[2]d)%[3]s %[4]s (u%[2]d)%[5]s %[4]s %[6]s; carry = s >> %[2]d & 1; %[7]s",
		2*k.bits, k.bits, a, sign, b, carry, t.write(to, k, "s"))
}
