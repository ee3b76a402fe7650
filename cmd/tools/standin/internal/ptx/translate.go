package ptx

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// maxSharedBytes is the most shared memory that a kernel may declare.
const maxSharedBytes = 48 << 10

// Translate returns the C code for a PTX module. The code must be preceded by kernel.h.
func Translate(text string) (c string, err error) {
	defer func() {
		if r := recover(); r != nil {
			refused, ok := r.(refusal)
			if !ok {
				panic(r)
			}
			err = refused.error
		}
	}()
	p := parse(newScanner(text))
	code, table := p.globals, ""
	for i, k := range p.kernels {
		t := &translator{scanner: p.scanner, byColumn: byColumn(k.body), seen: map[*symbol]bool{}}
		code = append(code, fmt.Sprintf("static int kernel%d(struct thread *restrict t) {\n%s}", i, t.function(k)))
		sizes := strings.ReplaceAll(strings.Trim(fmt.Sprint(k.parameters), "[]"), " ", ",")
		table += fmt.Sprintf("{%q, kernel%d, %d, %d, %t, %t, %t, %d, (const int[]){%s}},\n",
			k.name, i, t.sharedBytes, k.maxThreads, k.exact, t.barriers > 0, t.atomics, len(k.parameters), cmp.Or(sizes, "0"))
	}
	return strings.Join(code, "\n") + "\nconst struct kernel kernels[] = {\n" + table + "{0}};\n", nil
}

// counts are the counters of struct counts in kernel.h that instructions add to.
type counts struct{ instructions, loaded, common, stored int }

// translator translates one kernel.
type translator struct {
	*scanner
	byColumn    map[*symbol]bool
	seen        map[*symbol]bool
	used        []*symbol // the keys of seen, in the order of their first use
	sharedBytes int
	barriers    int
	atomics     bool

	in        instruction // the current instruction
	modifiers []string    // those of the current instruction that are not yet understood
	pending   counts      // of the instructions since the counters were last updated
}

// function returns the body of the kernel's C function.
func (t *translator) function(k *kernel) string {
	var body strings.Builder
	for _, t.in = range k.body {
		t.line = t.in.line
		if t.in.label != "" {
			fmt.Fprintf(&body, "%s%s:;\n", t.flush(), label(t.in.label))
			continue
		}
		// A guarded instruction counts only if it runs, so it is counted separately.
		guard := ""
		if t.in.guard != nil {
			guard = fmt.Sprintf("%sif (%s != %t) ", t.flush(), t.read(operand{symbol: t.in.guard}, predicate), t.in.negated)
		}
		code, update := t.statement(), ""
		if guard != "" || strings.HasPrefix(code, "goto") {
			update = t.flush()
		}
		fmt.Fprintf(&body, "%s{ %s%s; }\n", guard, update, code)
	}
	return t.declarations() + strings.Join(k.locals, "\n") + "\nBEGIN;\n" + body.String() + t.flush() + "END;\n"
}

func label(name string) string { return "L" + strings.NewReplacer("$", "_S", "%", "_P").Replace(name) }

// flush returns the code that adds the pending counts to the counters.
func (t *translator) flush() string {
	n := t.pending
	if t.pending = (counts{}); n == t.pending {
		return ""
	}
	return fmt.Sprintf("COUNT(%d, %d, %d, %d); ", n.instructions, n.loaded, n.common, n.stored)
}

// declarations declares the registers that the kernel uses, and lays out its shared memory.
func (t *translator) declarations() string {
	var text, dynamic strings.Builder
	for _, s := range t.used {
		switch {
		case s.space == "reg":
			fmt.Fprintf(&text, "u%d %s = (u%[1]d)POISON;\n", s.bits, s.c)
		case s.space == "shared" && s.bytes == 0:
			fmt.Fprintf(&dynamic, "const u64 %s = t->dynamic;\n", s.c)
		case s.space == "shared":
			offset := (t.sharedBytes + s.align - 1) / s.align * s.align
			fmt.Fprintf(&text, "const u64 %s = %d;\n", s.c, offset)
			t.sharedBytes = offset + s.bytes
		}
	}
	if t.sharedBytes > maxSharedBytes {
		t.refuse("the kernel declares %d bytes of shared memory, but the limit is %d", t.sharedBytes, maxSharedBytes)
	}
	return text.String() + dynamic.String()
}

// merged matches the instructions that are not counted, because NVIDIA's assembler usually merges them into others.
var merged = regexp.MustCompile(`^(mov|cvta?|ld\.param|ld\.const)\.`)

// statement translates the current instruction.
func (t *translator) statement() string {
	parts := strings.Split(t.in.operation, ".")
	name := parts[0]
	t.modifiers = parts[1:]
	if !merged.MatchString(t.in.operation) {
		t.pending.instructions++
	}
	code := cmp.Or(t.control(name), t.memory(name), t.arithmetic(name), t.logic(name))
	if code == "" || len(t.modifiers) > 0 {
		t.unknown()
	}
	return code
}

func (t *translator) unknown() { t.refuse("unknown instruction %s", t.in.operation) }

// control translates branches and barriers. It returns "" for other instructions.
func (t *translator) control(name string) string {
	switch name {
	case "bra":
		t.take("uni")
		return "goto " + label(t.operands(1)[0].label)
	case "ret", "exit":
		t.operands(0)
		return "goto end"
	case "trap":
		return "return TRAP"
	case "bar", "barrier":
		if t.take("aligned"); t.take("sync") == "" || t.operands(1)[0].symbol != nil {
			t.unknown()
		}
		t.barriers++
		return fmt.Sprintf("t->barrier(%d)", t.barriers)
	}
	return ""
}

// take removes one of the given modifiers from the current instruction, and returns it or "".
func (t *translator) take(names ...string) string {
	for i, m := range t.modifiers {
		if slices.Contains(names, m) {
			t.modifiers = slices.Delete(t.modifiers, i, i+1)
			return m
		}
	}
	return ""
}

// kind removes the last modifier, which is a type.
func (t *translator) kind() kind {
	if last := len(t.modifiers) - 1; last >= 0 {
		if k, ok := kinds[t.modifiers[last]]; ok {
			t.modifiers = t.modifiers[:last]
			return k
		}
	}
	t.unknown()
	return kind{}
}

func (t *translator) operands(n int) []operand {
	if len(t.in.operands) != n {
		t.refuse("%s needs %d operands", t.in.operation, n)
	}
	return t.in.operands
}

func (t *translator) use(s *symbol) string {
	if !t.seen[s] {
		t.seen[s], t.used = true, append(t.used, s)
	}
	return s.c
}

// read returns the C expression for the value of an operand.
func (t *translator) read(o operand, k kind) string {
	switch {
	case o.address || o.vector != nil || o.label != "":
		t.refuse("an operand of %s is not a value", t.in.operation)
	case o.symbol == nil:
		return fmt.Sprintf("(%s)%dul", k.c(), o.number)
	case o.bits != 0 && o.bits != k.bits:
		t.refuse("%s needs an operand of %d bits, not of %d", t.in.operation, k.bits, o.bits)
	case o.number != 0:
		return fmt.Sprintf("(%s)(%s + %dul)", k.c(), t.use(o.symbol), o.number)
	}
	return fmt.Sprintf("(%s)%s", k.c(), t.use(o.symbol))
}

// write returns the C statement that assigns a value to a register.
func (t *translator) write(o operand, k kind, value string) string {
	if o.label == "_" {
		return "(void)0"
	}
	if o.symbol == nil || o.space != "reg" || o.address || o.bits != k.bits {
		t.refuse("%s needs a register of %d bits for its result", t.in.operation, k.bits)
	}
	return t.use(o.symbol) + " = " + value
}

// widened is the type of an operand of ld, st or cvt, whose register may be wider than the instruction's type.
func widened(o operand, k kind) kind {
	if o.symbol != nil {
		k.bits = max(k.bits, o.bits)
	}
	return k
}

// byColumn returns the registers whose values depend on ctaid.y or ctaid.z. It assumes that everything in shared
// and local memory does.
func byColumn(body []instruction) map[*symbol]bool {
	set := map[*symbol]bool{}
	var depends func(o operand) bool
	depends = func(o operand) bool {
		return set[o.symbol] || o.symbol != nil && (o.c == "t->ctaid[1]" || o.c == "t->ctaid[2]") || slices.ContainsFunc(o.vector, depends)
	}
	for size := -1; size != len(set); {
		size = len(set)
		for _, in := range body {
			if len(in.operands) < 2 || in.operands[0].address {
				continue
			}
			if slices.ContainsFunc(in.operands[1:], depends) || set[in.guard] || strings.Contains(in.operation, ".shared") || strings.Contains(in.operation, ".local") {
				for _, o := range append([]operand{in.operands[0]}, in.operands[0].vector...) {
					if o.symbol != nil {
						set[o.symbol] = true
					}
				}
			}
		}
	}
	return set
}
