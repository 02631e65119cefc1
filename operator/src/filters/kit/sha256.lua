-- SHA-256 in hexadecimal, which Envoy does not offer to scripts: https://doi.org/10.6028/NIST.FIPS.180-4
local band, bnot, bxor, ror, rshift, tobit = bit.band, bit.bnot, bit.bxor, bit.ror, bit.rshift, bit.tobit

-- The constants are the fractions of the square and cube roots of the first primes.
local initial, constants = {}, {}
for number = 2, 311 do
  local divisor = 2
  while number % divisor ~= 0 do divisor = divisor + 1 end
  if divisor == number then
    if #initial < 8 then initial[#initial + 1] = tobit(math.floor(math.sqrt(number) % 1 * 2 ^ 32)) end
    constants[#constants + 1] = tobit(math.floor(number ^ (1 / 3) % 1 * 2 ^ 32))
  end
end

local function sha256(text)
  local bits = #text * 8
  local length = string.char(band(rshift(bits, 24), 255), band(rshift(bits, 16), 255), band(rshift(bits, 8), 255), band(bits, 255))
  text = text .. "\128" .. string.rep("\0", (55 - #text) % 64 + 4) .. length
  local state, words = { unpack(initial) }, {}
  for start = 1, #text, 64 do
    for at = 1, 16 do
      local a, b, c, d = text:byte(start + at * 4 - 4, start + at * 4 - 1)
      words[at] = tobit(((a * 256 + b) * 256 + c) * 256 + d)
    end
    for at = 17, 64 do
      local x, y = words[at - 15], words[at - 2]
      words[at] = tobit(words[at - 16] + bxor(ror(x, 7), ror(x, 18), rshift(x, 3)) + words[at - 7] + bxor(ror(y, 17), ror(y, 19), rshift(y, 10)))
    end
    local a, b, c, d, e, f, g, h = unpack(state)
    for at = 1, 64 do
      local first = h + bxor(ror(e, 6), ror(e, 11), ror(e, 25)) + bxor(band(e, f), band(bnot(e), g)) + constants[at] + words[at]
      local second = bxor(ror(a, 2), ror(a, 13), ror(a, 22)) + bxor(band(a, b), band(a, c), band(b, c))
      a, b, c, d, e, f, g, h = tobit(first + second), a, b, c, tobit(d + first), e, f, g
    end
    for at, word in ipairs({ a, b, c, d, e, f, g, h }) do state[at] = tobit(state[at] + word) end
  end
  for at = 1, 8 do state[at] = bit.tohex(state[at]) end
  return table.concat(state)
end
