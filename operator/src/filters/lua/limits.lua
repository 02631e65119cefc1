-- Stops a user's script at `maxInstructions` in one run, or at `maxBytes` in its VM. A run is the loading of the script,
-- or its work on one request, one response or one chunk of a body. Scripts can replace the functions of the standard
-- libraries, so this file keeps its own references.
local limited, meter, charge, reserve
do
  -- Compiled code calls no hooks.
  jit.off()
  jit.flush()
  local create, resume, running, max = coroutine.create, coroutine.resume, coroutine.running, math.max
  local step = 500
  -- The run for which each coroutine works. The script loads outside of any, under the key `env`.
  local runs = setmetatable({}, {__mode = "k"})
  local function current() return runs[running() or env] end

  -- One instruction can call a slow function of C, so 100 ns count as an instruction too. `os.clock` would include the
  -- other threads.
  local ffi = require("ffi")
  ffi.cdef("int clock_gettime(int, long *)")
  local time, ofThread = ffi.new("long[2]"), ffi.os == "OSX" and 16 or 3
  local function clock()
    ffi.C.clock_gettime(ofThread, time)
    return tonumber(time[0]) * 1e7 + tonumber(time[1]) / 100
  end
  local function elapsed(run)
    local before = run.clock
    run.clock = clock()
    return run.clock - (before or run.clock)
  end

  -- Garbage does not count. A script that stays near or above its limit must not cause a collection for each request.
  local collectAt, fullAt = maxBytes, nil
  local function isFull()
    local bytes = gcinfo() * 1024
    if bytes <= collectAt then return false end
    if fullAt == os.time() then return true end
    -- Each collection halves LuaJIT's buffer for strings.
    repeat
      local before = bytes
      collectgarbage()
      bytes = gcinfo() * 1024
    until bytes <= maxBytes or bytes > 0.95 * before
    fullAt = bytes > maxBytes and os.time() or nil
    collectAt = fullAt and maxBytes or max(maxBytes, bytes + maxBytes / 8)
    return fullAt ~= nil
  end

  local function isOver(run, instructions)
    run.left = run.left - instructions
    run.limit = run.limit or isFull() and "memory" or run.left < 0 and "instructions"
    return run.limit
  end
  function charge(instructions)
    local run = current()
    if run and isOver(run, instructions) then error(run) end
  end
  function reserve(bytes)
    if bytes > maxBytes then current().limit = "memory" charge(0) end
  end

  -- The client chooses the size of a body, so each byte brings instructions, enough for a hash in Lua. It brings no
  -- time, so no body lets a script hold the thread for longer.
  local perByte = 200
  local function uncovered(run, instructions)
    if run.credit < instructions then return instructions end
    run.credit = run.credit - instructions
    return 0
  end

  local function tick()
    debug.sethook(tick, "", step)
    local run = current()
    -- Our libraries count a tenth, since they stand in for functions of C.
    if run and isOver(run, max(uncovered(run, getfenv(2) == env and step or step / 10), elapsed(run))) then
      if debug.getinfo(2, "f").func ~= limited then error(run) end
    end
  end
  tick()

  -- A string can double in two instructions. So the collector runs whole cycles, each time that the memory has doubled,
  -- and its last step brings the next tick forward.
  collectgarbage("setstepmul", 0)
  local sentinel = newproxy(true)
  getmetatable(sentinel).__gc = function(old)
    debug.sethook(tick, "", 1)
    newproxy(old)
  end
  sentinel = nil
  function env.collectgarbage(option)
    return (option == nil or option == "collect" or option == "count") and collectgarbage(option) or 0
  end

  -- Runs a function of the script. Returns the limit that it has reached, if any, and else passes its error on.
  function limited(body, handle)
    if isFull() then return "memory" end
    local run, key = {left = maxInstructions, credit = 0}, running() or env
    runs[key] = run
    local isDone, message = pcall(body, handle)
    runs[key] = nil
    if run.limit then fullAt = nil elseif not isDone then error(message, 0) end
    return run.limit
  end

  -- Whatever catches errors raises a limit again. A caught error costs a step, since it may have come from the tick.
  local function caught(isDone, ...)
    if not isDone then charge(step) end
    return isDone, ...
  end
  local function protected(...) return caught(pcall(...)) end
  local function handled(handler, isDone, ...)
    if isDone then return true, ... end
    return false, (select(2, protected(handler, ...)))
  end
  local function unwrapped(isDone, ...)
    if not isDone then error(..., 0) end
    return ...
  end
  local function continue(thread, ...)
    runs[thread] = current()
    return caught(resume(thread, ...))
  end
  env.pcall, coroutine.resume = protected, continue
  -- The real `xpcall` would run the handler inside of the tick, where nothing is counted.
  function env.xpcall(body, handler, ...) return handled(handler, protected(body, ...)) end
  function coroutine.wrap(body)
    local thread = create(body)
    return function(...) return unwrapped(continue(thread, ...)) end
  end
  local rep, concat, new = string.rep, table.concat, table.new
  function env.load(text, label)
    if type(text) == "function" then
      local pieces = {}
      for piece in text do
        if piece == "" then break end
        pieces[#pieces + 1] = piece
      end
      text = table.concat(pieces)
    end
    return load(concat({text}), label, "t", env)
  end
  env.loadstring = env.load

  -- These functions can take any amount of memory or time in one call.
  local function size(text) return type(text) == "string" and #text or text and 8 or 0 end
  local function count(number) return max(tonumber(number) or 0, 0) end
  function string.rep(text, times, separator)
    reserve(max(size(text) + size(separator), 1) * count(times))
    return rep(text, times, separator)
  end
  function table.concat(list, separator, first, last)
    local bytes, between = 0, size(separator)
    for at = first or 1, last or #list do bytes = bytes + size(rawget(list, at)) + between end
    reserve(bytes)
    return concat(list, separator, first, last)
  end
  function table.new(items, fields)
    reserve(8 * count(items) + 24 * count(fields))
    return new(items, fields)
  end
  modules["table.new"] = table.new

  -- The largest JSON text can take more than a second. So the first large one of a run gets time by its length.
  local decode = modules.json and modules.json.decode
  if decode then
    function modules.json.decode(text)
      local run, bytes = current(), size(text)
      if run.hasDecoded or bytes <= 2 ^ 18 or bytes > 2 ^ 20 then return decode(text) end
      local left = run.left
      run.hasDecoded, run.left = true, left + 40 * bytes
      local isDone, value = protected(decode, text)
      run.left = left
      return unwrapped(isDone, value)
    end
  end

  local function costing(method, instructions)
    return method and function(...)
      local a, b, c, d = ...
      charge(instructions + (size(a) + size(b) + size(c) + size(d)) / 8)
      return method(...)
    end
  end
  env.print = costing(print, 1000)

  -- While a run waits, the thread's time belongs to others.
  local function resumed(run, ...)
    run.clock = run.clock and clock()
    return ...
  end
  local function waiting(method)
    return method and function(...)
      local run = current() or {}
      if run.clock then charge(elapsed(run)) end
      return resumed(run, method(...))
    end
  end

  -- Charges for the methods of one of Envoy's classes that take memory or sockets outside of the VM.
  function meter(methods)
    for key, method in pairs(methods) do
      if find(key, "^log") then methods[key] = costing(method, 1000) end
    end
    for _, key in ipairs({"add", "replace", "set"}) do methods[key] = costing(methods[key], 100) end
    methods.httpCall = costing(methods.httpCall, 10000)
    for _, key in ipairs({"body", "trailers", "httpCall"}) do methods[key] = waiting(methods[key]) end
    local body, bodyChunks = methods.body, methods.bodyChunks
    methods.body = body and function(...)
      local buffer, run = body(...), current()
      if buffer and run and not run.hasBody then run.hasBody, run.credit = true, perByte * buffer:length() end
      return buffer
    end
    methods.bodyChunks = bodyChunks and function(handle)
      local nextChunk = waiting(bodyChunks(handle))
      return function()
        local chunk = nextChunk()
        if chunk then current().left, current().credit = maxInstructions, perByte * chunk:length() end
        return chunk
      end
    end
  end
end

local limits = {instructions = maxInstructions .. " instructions", memory = maxBytes .. " bytes of memory"}
local function stop(limit)
  error(name .. ": stopped at the limit of " .. limits[limit] .. " (spec.trafficExtensions.luaLimits of the class)", 0)
end
