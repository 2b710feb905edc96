@echo off
rem Runs the Maven on the PATH, if it is 3.10 or later. Otherwise downloads Maven to .m2\wrapper in the user's folder, once, and
rem runs that. The download comes from Apache's archive, or from the Maven repository that MVNW_REPOURL names.
setlocal

for %%F in (mvn.cmd) do set "MVNW_MAVEN=%%~$PATH:F"
if not defined MVNW_MAVEN goto download
call "%MVNW_MAVEN%" --batch-mode --version 2>nul | findstr /r /c:"Apache Maven 3\.[0-9]\." >nul
if errorlevel 1 goto run

:download
for /f "usebackq eol=# tokens=1,2 delims==" %%A in ("%~dp0.mvn\wrapper\maven.properties") do set "MVNW_%%A=%%B"
if not defined MAVEN_USER_HOME set "MAVEN_USER_HOME=%USERPROFILE%\.m2"
set "MVNW_HOME=%MAVEN_USER_HOME%\wrapper\dists\apache-maven-%MVNW_version%"
set "MVNW_MAVEN=%MVNW_HOME%\bin\mvn.cmd"
if exist "%MVNW_MAVEN%" goto run
set "MVNW_JAVA=java"
if defined JAVA_HOME set "MVNW_JAVA=%JAVA_HOME%\bin\java"
"%MVNW_JAVA%" %MAVEN_OPTS% "%~dp0.mvn\wrapper\DownloadMaven.java" %MVNW_version% %MVNW_sha256% "%MVNW_HOME%"
if errorlevel 1 exit /b 1

:run
call "%MVNW_MAVEN%" %*
exit /b %ERRORLEVEL%
