@echo off
rem Sets found_java to the folder of a Java 25 or newer that has the program %1, which is java or javac.
set "found_java="
set "older_java="
if defined RELAIS_JAVA_HOME call :consider "%RELAIS_JAVA_HOME:"=%" %1
if defined JAVA_HOME call :consider "%JAVA_HOME:"=%" %1
for %%j in (java.exe) do call :consider "%%~dp$PATH:j.." %1
if defined found_java exit /b 0
for /d %%v in ("%ProgramFiles%\*") do for /d %%j in ("%%~v\*jdk*" "%%~v\*jre*" "%%~v\zulu*") do call :consider "%%~j" %1
for /d %%j in ("%USERPROFILE%\.jdks\*") do call :consider "%%~j" %1
if defined found_java exit /b 0
>&2 echo relais: found no %1 of version 25 or newer%older_java%. Install it with "winget install EclipseAdoptium.Temurin.25.JDK"
>&2 echo or from https://adoptium.net/temurin/releases/?version=25, or set RELAIS_JAVA_HOME to its folder.
exit /b 1

:consider
if defined found_java exit /b
if not exist "%~1\bin\%2.exe" exit /b
if not exist "%~1\release" exit /b
set "java_major=0"
for /f "usebackq tokens=1,2 delims==" %%a in ("%~1\release") do if "%%a"=="JAVA_VERSION" set "java_major=%%~b"
for /f "tokens=1,2 delims=.-+" %%a in ("%java_major%") do if %%a==1 (set "java_major=%%b") else set "java_major=%%a"
if %java_major% GEQ 25 (set "found_java=%~f1") else set "older_java=, only version %java_major%"
exit /b
