-- HMAC-SHA256 in plain Lua, as a user would write it.
local bit = require("bit")
local band, bxor, bnot, ror, shr, shl, tobit = bit.band, bit.bxor, bit.bnot, bit.ror, bit.rshift, bit.lshift, bit.tobit
local K, I = {}, {}
for n = 2, 311 do
  local prime = true
  for d = 2, n - 1 do if n % d == 0 then prime = false break end end
  if prime then K[#K + 1], I[#I + 1] = tobit(math.floor(n ^ (1 / 3) % 1 * 2 ^ 32)), tobit(math.floor(n ^ 0.5 % 1 * 2 ^ 32)) end
end
local function word(x) return string.char(shr(x, 24), band(shr(x, 16), 255), band(shr(x, 8), 255), band(x, 255)) end
local function sha256(s)
  s = s .. "\128" .. ("\0"):rep((55 - #s) % 64 + 4) .. word(#s * 8)
  local H, w = {unpack(I, 1, 8)}, {}
  for at = 1, #s, 64 do
    for i = 1, 16 do local a, b, c, d = s:byte(at + i * 4 - 4, at + i * 4 - 1) w[i] = bxor(shl(a, 24), shl(b, 16), shl(c, 8), d) end
    for i = 17, 64 do
      local x, y = w[i - 15], w[i - 2]
      w[i] = tobit(w[i - 16] + bxor(ror(x, 7), ror(x, 18), shr(x, 3)) + w[i - 7] + bxor(ror(y, 17), ror(y, 19), shr(y, 10)))
    end
    local a, b, c, d, e, f, g, h = unpack(H)
    for i = 1, 64 do
      local t = h + bxor(ror(e, 6), ror(e, 11), ror(e, 25)) + bxor(band(e, f), band(bnot(e), g)) + K[i] + w[i]
      local u = bxor(ror(a, 2), ror(a, 13), ror(a, 22)) + bxor(band(a, b), band(a, c), band(b, c))
      a, b, c, d, e, f, g, h = tobit(t + u), a, b, c, tobit(d + t), e, f, g
    end
    for i, x in ipairs({a, b, c, d, e, f, g, h}) do H[i] = tobit(H[i] + x) end
  end
  for i = 1, 8 do H[i] = word(H[i]) end
  return table.concat(H)
end
local function hmac(key, text)
  local function pad(x) return ((key .. ("\0"):rep(64 - #key)):gsub(".", function(c) return string.char(bxor(c:byte(), x)) end)) end
  return (sha256(pad(0x5c) .. sha256(pad(0x36) .. text)):gsub(".", function(c) return ("%02x"):format(c:byte()) end))
end
