// The machine code of our Envoy dynamic module that hashes a request's host, as `partKeyOf` does, into a header. That
// header is the SRDS key, which selects a part of a split route table. It is so short that we keep it as an assembler's
// listing, and need no compiler. Each line has the bytes of an instruction, and its source for GNU as. The tests
// assemble the source, and compare.
//
// The labels that start with `on_` are the functions that Envoy calls. The first returns the version of Envoy's
// interface. The second shares that code, because it may return any pointer as the configuration. `version`,
// `authority`, `header` and `imports` are at the `addresses` of key-module.ts.
//
// 2 kB of code do not justify a cross compiler, and nobody could review built files. The delivery of users' modules
// does not fit, since this one is part of the listener. It uses no C library, so it loads in any Linux image, but not
// on macOS. To change it, edit both listings, copy the bytes from `as -al`, and give it a new name, because a running
// Envoy keeps the old code. `GATEWRIGHT_CROSS_ARM64=1` tests arm64 in an emulator.

export const x64Listing = `
start:
on_program_init:
on_early_header_mutation_config_new:
  488d05f9010000      lea version(%rip), %rax
on_early_header_mutation_config_destroy:
  c3                  ret
on_early_header_mutation_mutate:
  53                  push %rbx
  4883ec20            sub $32, %rsp
  4889f3              mov %rsi, %rbx
  # get_header_value(request, ":authority", &host, 0, &count), with the host's address and length on the stack.
  48c744240800000000  movq $0, 8(%rsp)
  4889df              mov %rbx, %rdi
  488d35ed010000      lea authority(%rip), %rsi
  ba0a000000          mov $10, %edx
  4889e1              mov %rsp, %rcx
  4531c0              xor %r8d, %r8d
  4c8d4c2410          lea 16(%rsp), %r9
  ff15c7030100        call *imports(%rip)
  488b3424            mov (%rsp), %rsi
  488b4c2408          mov 8(%rsp), %rcx
  b8c59d1c81          mov $0x811c9dc5, %eax
next:
  e320                jrcxz hashed
  0fb616              movzbl (%rsi), %edx
  48ffc6              inc %rsi
  48ffc9              dec %rcx
  80fa3a              cmp $':', %dl
  7412                je hashed
  80fa2e              cmp $'.', %dl
  74eb                je next
  80ca20              or $0x20, %dl
  31d0                xor %edx, %eax
  69c093010001        imul $0x1000193, %eax, %eax
  ebde                jmp next
hashed:
  c1e810              shr $16, %eax
  250f0f0000          and $0x0f0f, %eax
  0561610000          add $0x6161, %eax
  890424              mov %eax, (%rsp)
  # set_header(request, header, key)
  4889df              mov %rbx, %rdi
  488d359d010000      lea header(%rip), %rsi
  ba11000000          mov $17, %edx
  4889e1              mov %rsp, %rcx
  41b802000000        mov $2, %r8d
  ff1571030100        call *imports+8(%rip)
  b801000000          mov $1, %eax
  4883c420            add $32, %rsp
  5b                  pop %rbx
  c3                  ret
`;

export const arm64Listing = `
start:
on_program_init:
on_early_header_mutation_config_new:
  00100010            adr x0, version
on_early_header_mutation_config_destroy:
  c0035fd6            ret
on_early_header_mutation_mutate:
  fd7bbca9            stp x29, x30, [sp, #-64]!
  fd030091            mov x29, sp
  e10b00f9            str x1, [sp, #16]
  # get_header_value(request, ":authority", &host, 0, &count), with the host's address and length on the stack.
  ff1700f9            str xzr, [sp, #40]
  e00301aa            mov x0, x1
  a10f0010            adr x1, authority
  420180d2            mov x2, #10
  e3830091            add x3, sp, #32
  040080d2            mov x4, #0
  e5c30091            add x5, sp, #48
  901e0858            ldr x16, imports
  00023fd6            blr x16
  e10b42a9            ldp x1, x2, [sp, #32]
  a0b89352            mov w0, #0x9dc5
  8023b072            movk w0, #0x811c, lsl #16
  64328052            mov w4, #0x193
  0420a072            movk w4, #0x100, lsl #16
next:
  620100b4            cbz x2, hashed
  23144038            ldrb w3, [x1], #1
  420400d1            sub x2, x2, #1
  7fe80071            cmp w3, #':'
  e0000054            b.eq hashed
  7fb80071            cmp w3, #'.'
  40ffff54            b.eq next
  63001b32            orr w3, w3, #0x20
  0000034a            eor w0, w0, w3
  007c041b            mul w0, w0, w4
  f6ffff17            b next
hashed:
  007c1053            lsr w0, w0, #16
  00cc0012            and w0, w0, #0x0f0f0f0f
  232c8c52            mov w3, #0x6161
  0000030b            add w0, w0, w3
  e02300b9            str w0, [sp, #32]
  # set_header(request, header, key)
  e00b40f9            ldr x0, [sp, #16]
  810c0010            adr x1, header
  220280d2            mov x2, #17
  e3830091            add x3, sp, #32
  440080d2            mov x4, #2
  501b0858            ldr x16, imports+8
  00023fd6            blr x16
  20008052            mov w0, #1
  fd7bc4a8            ldp x29, x30, [sp], #64
  c0035fd6            ret
`;
